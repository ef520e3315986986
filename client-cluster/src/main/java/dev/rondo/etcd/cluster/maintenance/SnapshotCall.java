package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.cluster.internal.QuorumRead;
import dev.rondo.etcd.cluster.internal.SnapshotDownload;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link MaintenanceClient#snapshot}, and makes sure that an old backup is not
 * taken for a current one:
 *
 * <ol>
 *   <li>It asks the member for its status. That step also waits for the connection and the login,
 *       so that neither is mistaken for a lost quorum.
 *   <li>It asks any member for a quorum. Without a quorum, it downloads what the member has.
 *   <li>With a quorum, it waits until the member is up to date, and then downloads the backup.
 * </ol>
 */
final class SnapshotCall<T> {
  private static final String OPERATION = Rpcs.Maintenance.SNAPSHOT.operation();

  /** The interval at which a learner is asked whether it has caught up. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Calls anyMember;
  private final Calls member;
  private final String source;
  private final Function<Origin, SnapshotSink<T>> sinks;
  private final OperationFuture<T> result;

  /**
   * What is known about one download before it starts.
   *
   * @param source describes the endpoint or member, for error messages
   * @param required the revision that the backup must contain; null if no quorum has confirmed one
   */
  record Origin(String source, @Nullable Revision required) {
    EtcdException failure(Code code, String detail) {
      var call = new EtcdException.Call(OPERATION, source, 1);
      return EtcdException.of(code, WriteOutcome.NOT_APPLIED, call, detail, null);
    }

    /** Returns the failure for a backup that lacks the required revision. */
    EtcdException tooOld() {
      return failure(
          Code.UNAVAILABLE,
          "the backup lacks revision "
              + required
              + ", which the cluster had reached. A proxy may have chosen a lagging member; take"
              + " the snapshot again, or connect to a healthy member directly");
    }
  }

  /**
   * Creates the call.
   *
   * @param pinned {@code calls}, pinned to the endpoint or member that {@code source} describes
   */
  SnapshotCall(Calls calls, Calls pinned, String source, Function<Origin, SnapshotSink<T>> sinks) {
    this.anyMember = calls.background();
    this.member = pinned.background();
    this.source = source;
    this.sinks = sinks;
    this.result =
        new OperationFuture<>(
            OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
  }

  CompletableFuture<T> start() {
    step(
        status(member),
        (status, failure) -> {
          // A proxy may withhold the status. Other failures would also fail the download.
          if (failure instanceof EtcdException known
              && known.code().category() == Code.Category.RETRY_LATER) {
            result.end(null, failure);
          } else {
            checkQuorum(status != null && status.getIsLearner());
          }
        });
    return result;
  }

  private void checkQuorum(boolean isLearner) {
    step(
        QuorumRead.beforeSnapshot(anyMember),
        (quorum, failure) -> {
          if (quorum == null) {
            download(null, /* mayRepeat= */ false);
          } else if (isLearner) {
            awaitLearner(quorum.getRevision(), new SharedDeadline(member, OPERATION));
          } else {
            // The member that has confirmed the quorum may itself have diverged.
            awaitVoter(Math.max(quorum.getRevision(), anyMember.history().latest().revision()));
          }
        });
  }

  private void awaitVoter(long revision) {
    step(
        QuorumRead.send(member, OPERATION),
        (own, failure) -> {
          if (own == null) {
            result.end(null, notUpToDate(failure));
          } else if (own.getRevision() < revision) {
            download(null, /* mayRepeat= */ false); // the member has diverged, so this is a rescue
          } else {
            download(Wire.revision(revision), /* mayRepeat= */ true);
          }
        });
  }

  /** Polls the status, because a learner serves no linearizable reads. */
  private void awaitLearner(long revision, SharedDeadline deadline) {
    step(
        status(deadline.calls()),
        (status, failure) -> {
          if (status != null && status.getHeader().getRevision() >= revision) {
            download(Wire.revision(revision), /* mayRepeat= */ true);
          } else if (status == null || deadline.nanosLeft() <= POLL_INTERVAL.toNanos()) {
            result.end(null, notUpToDate(failure));
          } else {
            var pause = member.scheduler().pause(POLL_INTERVAL);
            step(pause, (over, cancelled) -> awaitLearner(revision, deadline));
          }
        });
  }

  /**
   * Downloads the backup. A proxy may pass the request to another member than the one that has been
   * checked, so the sink checks the revision again. That other member may lag for only a moment, so
   * a file that is too old is downloaded once more.
   */
  private void download(@Nullable Revision required, boolean mayRepeat) {
    SnapshotSink<T> sink = sinks.apply(new Origin(source, required));
    var download = new SnapshotDownload<>(member, source, sink);
    step(
        download,
        (snapshot, failure) -> {
          if (mayRepeat && sink instanceof SnapshotFile file && file.wasTooOld()) {
            download(required, /* mayRepeat= */ false);
          } else {
            result.end(snapshot, failure);
          }
        });
    download.start();
  }

  private static CompletableFuture<StatusResponse> status(Calls calls) {
    return calls.call(
        Rpcs.Maintenance.STATUS.named(OPERATION),
        StatusRequest.getDefaultInstance(),
        Function.identity());
  }

  private <S> void step(
      CompletableFuture<S> call, BiConsumer<@Nullable S, @Nullable Throwable> next) {
    var unused =
        result
            .step(call)
            .whenComplete(
                (value, failure) -> {
                  try {
                    if (!result.isDone()) {
                      next.accept(value, failure);
                    }
                  } catch (RuntimeException | Error e) {
                    result.end(null, e);
                  }
                });
  }

  private Throwable notUpToDate(@Nullable Throwable failure) {
    if (failure != null
        && !(failure instanceof EtcdException known
            && known.code().category() == Code.Category.RETRY_LATER)) {
      return failure;
    }
    return EtcdException.of(
        Code.UNAVAILABLE,
        WriteOutcome.NOT_APPLIED,
        new EtcdException.Call(OPERATION, source, 1),
        "the member is partitioned from the cluster or lagging, so its backup would lack"
            + " acknowledged writes. The cluster has a quorum; take the snapshot from another member",
        failure);
  }
}
