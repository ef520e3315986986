package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Requests progress for the watches of one stream, and passes each response to those that it is
 * for. Accessed only by tasks of the {@link WatchManager}.
 */
final class ProgressRequests {
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
  private static final Duration CATCH_UP_INTERVAL = Duration.ofSeconds(1);

  private final WatchManager manager;
  private final RpcStream<WatchRequest> rpc;
  private final MemberFixes fixes;
  private final Collection<Created> created; // a view, which only the stream changes
  private final Runnable onRefresh;
  private @Nullable Timer refresh; // null until a watch was created
  private @Nullable Timer catchUp; // null unless a watch is catching up
  private long requests;
  private long responses; // etcd ignores some requests
  private long futureRevision; // of a watch; until then, etcd responds to no progress request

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

  /** Called when the server has created a watch that needs the revision {@code next}. */
  void watchCreated(long next) {
    if (next > manager.calls().history().latest().revision() + 1) {
      futureRevision = Math.max(futureRevision, next);
    }
    rpc.setProgressRequest(fixes.mayBeProxy() ? null : Rpcs.Watch.PROGRESS, futureRevision);
    if (refresh == null) {
      scheduleRefresh();
      if (rpc.reportedVersion().isEmpty()) {
        fixes.request(known -> {}); // a member that shuts down can no longer be asked
      }
    }
  }

  /** Shortens the interval by up to a tenth at random, so that timers do not fire all together. */
  private void scheduleRefresh() {
    long interval = REFRESH_INTERVAL.toNanos();
    long jitter = (long) (interval * manager.calls().scheduler().random().nextDouble() / 10);
    refresh = manager.tasks().after(interval - jitter, this::refresh);
  }

  /** Requests progress, so that the next revisions of idle watches are not compacted. */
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
   * etcd responds to a progress request only once it has sent all watches their past. A short past
   * is worth one request too: a proxy may cut each stream before its first regular one.
   */
  private void askWhetherCaughtUp() {
    catchUp = null;
    if (watches()
        .map(ResumableWatch::freshness)
        .anyMatch(each -> each.isCatchingUp(manager.now()) || each.awaitsProgress())) {
      requestIfOrdered();
      watchCatchesUp();
    } else if (watches().anyMatch(watch -> watch.freshness().isFromThePast(watch.next()))) {
      requestIfOrdered();
    }
  }

  private Stream<ResumableWatch> watches() {
    return created.stream().map(Created::watch);
  }

  /** Requests progress if the server responds in order. */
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

  /** Also called for the requests that the balancer sends. */
  void countRequest() {
    requests++;
  }

  long requests() {
    return requests;
  }

  /** Passes a response on, and returns its revision; empty if it may have overtaken changes. */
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
