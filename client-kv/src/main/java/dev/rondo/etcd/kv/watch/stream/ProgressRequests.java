package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the progress requests of one stream, and passes each response to the watches that it
 * applies to. Progress responses keep the resume revision of a quiet watch (one whose keys rarely
 * change) recent, and show that a watch has caught up on past revisions. Accessed only by tasks of
 * the {@link WatchManager}.
 */
final class ProgressRequests {
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
  private static final Duration CATCH_UP_INTERVAL = Duration.ofSeconds(1);

  private final WatchManager manager;
  private final RpcStream<WatchRequest> rpc;
  private final MemberFixes fixes;
  private final Collection<Created> created; // a live view of the stream's watches
  private final Runnable onRefresh;
  private @Nullable Timer refresh; // null until a watch was created
  private @Nullable Timer catchUp; // null unless a watch is catching up
  private long requests;
  private long responses; // can be fewer than the requests, because etcd ignores some

  /**
   * The highest start revision of a watch that started in the future. etcd ignores all progress
   * requests on the stream until it has reached this revision.
   */
  private long futureRevision;

  private long highestStart; // of all watches on the stream, including those of the next revision

  ProgressRequests(
      WatchManager manager,
      RpcStream<WatchRequest> rpc,
      MemberFixes fixes,
      Collection<Created> created,
      Runnable onRefresh) {
    this.manager = manager;
    this.rpc = rpc;
    this.fixes = fixes;
    this.created = created;
    this.onRefresh = onRefresh;
  }

  /** Called when the server has created a watch whose next revision is {@code next}. */
  void watchCreated(long next) {
    highestStart = Math.max(highestStart, next);
    if (next > manager.calls().history().latest().revision() + 1) {
      futureRevision = Math.max(futureRevision, next);
    }
    rpc.setProgressRequest(fixes.mayBeProxy() ? null : Rpcs.Watch.PROGRESS, futureRevision);
    if (refresh == null) {
      scheduleRefresh();
      if (rpc.reportedVersion().isEmpty()) {
        // Ask for the version in advance: a member that is shutting down cannot be asked.
        fixes.request(known -> {});
      }
    }
  }

  /**
   * Schedules the next periodic request. The interval is shortened by a random jitter of up to 10%,
   * so that the timers of different streams do not all fire together.
   */
  private void scheduleRefresh() {
    long interval = REFRESH_INTERVAL.toNanos();
    long jitter = (long) (interval * manager.calls().scheduler().random().nextDouble() / 10);
    refresh = manager.tasks().after(interval - jitter, this::refresh);
  }

  /**
   * Sends the periodic progress request, which advances the resume revisions of quiet watches
   * before etcd compacts them.
   */
  private void refresh() {
    scheduleRefresh();
    onRefresh.run();
    requestIfOrdered();
  }

  void watchCatchesUp() {
    if (catchUp == null) {
      catchUp = manager.tasks().after(CATCH_UP_INTERVAL, this::askWhetherCaughtUp);
    }
  }

  /**
   * Requests progress to find out whether the watches have caught up: etcd answers only once it has
   * sent all past events to all watches on the stream. The request is repeated while a watch is
   * catching up on many revisions, or {@linkplain WatchFreshness#awaitsProgress needs a response}.
   * A watch that is only a few revisions behind still gets one request, because a proxy may close
   * every stream before the first periodic request is due.
   */
  private void askWhetherCaughtUp() {
    catchUp = null;
    if (watches()
        .map(ResumableWatch::freshness)
        .anyMatch(each -> each.isCatchingUp(manager.now()) || each.awaitsProgress())) {
      expectResponse();
      requestIfOrdered();
      watchCatchesUp();
    } else if (watches().anyMatch(watch -> watch.freshness().isFromThePast(watch.next()))) {
      requestIfOrdered();
    }
  }

  /**
   * Lets the balancer detect that the stream hangs while a watch catches up. A healthy member sends
   * either past events or a progress response, provided that it has reached the start revisions of
   * all watches.
   */
  private void expectResponse() {
    if (fixes.assumed().isProgressAnswered()
        && highestStart <= manager.calls().history().latest().revision()
        && watches().anyMatch(watch -> watch.freshness().awaitsProgress())) {
      rpc.expectMessage();
    }
  }

  private Stream<ResumableWatch> watches() {
    return created.stream().map(Created::watch);
  }

  /** Requests progress, unless the member's response could overtake events. */
  void requestIfOrdered() {
    fixes.request(
        known -> {
          if (known.isProgressOrdered() && !created.isEmpty()) {
            request();
          }
        });
  }

  void request() {
    countRequest();
    rpc.send(Rpcs.Watch.PROGRESS);
  }

  /**
   * Counts a progress request. Also called for the requests that the balancer sends on this stream.
   */
  void countRequest() {
    requests++;
  }

  long requests() {
    return requests;
  }

  /**
   * Passes a progress response to the watches that it applies to, and returns its revision. If the
   * response may have overtaken events, it is ignored and the result is empty.
   */
  Optional<Revision> received(ResponseHeader header) {
    responses = Math.min(responses + 1, requests);
    if (!fixes.isProgressOrdered()) {
      return Optional.empty();
    }
    for (Created known : List.copyOf(created)) {
      if (known.isIncludedInProgress(header.revision(), responses)) {
        known.revisions().progress(header);
      }
    }
    return Optional.of(header.revision());
  }

  void stop() {
    Timer.stop(refresh);
    Timer.stop(catchUp);
  }
}
