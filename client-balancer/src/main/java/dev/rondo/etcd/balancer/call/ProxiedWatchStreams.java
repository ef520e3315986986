package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * The watch streams of one connection that carry a token and lead to {@code etcd grpc-proxy}.
 * Thread-safe.
 *
 * <p>The proxy forwards all watches over a single stream to etcd. That stream keeps the token of
 * its first watch, and stays open until its last watch has ended. Once the token is invalid, etcd
 * rejects each new watch, and the proxy does not pass the rejection on. A new stream with a valid
 * token is therefore not enough: the streams with the old token have to end first.
 *
 * <p>Those streams are cancelled only when another watch stream is needed. Their watches still
 * receive events, and may be unable to resume, for example after a compaction.
 */
final class ProxiedWatchStreams {
  /**
   * How long new watch streams wait after a cancellation, so that the proxy can close its own
   * stream. A watch that still arrives too early times out, and is retried.
   */
  private static final Duration CLOSE_TIME = Duration.ofMillis(250);

  private final Set<GrpcStream<?, ?>> streams = new CopyOnWriteArraySet<>();
  private final Scheduler scheduler;
  private volatile long closedAt; // when the proxy is expected to have closed its stream

  private ProxiedWatchStreams(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.closedAt = scheduler.nanoTime();
  }

  static ProxiedWatchStreams of(Calls calls) {
    return calls.shared(
        ProxiedWatchStreams.class, () -> new ProxiedWatchStreams(calls.scheduler()));
  }

  void add(GrpcStream<?, ?> stream) {
    streams.add(stream);
  }

  void remove(GrpcStream<?, ?> stream) {
    streams.remove(stream);
  }

  /**
   * Cancels the streams that prevent new watches, and runs {@code open} once the proxy has had time
   * to notice. Runs {@code open} immediately if no stream has been cancelled recently.
   */
  void makeWayFor(Runnable open) {
    for (GrpcStream<?, ?> stream : streams) {
      if (stream.preventsNewWatches()) {
        closedAt = scheduler.nanoTime() + CLOSE_TIME.toNanos();
        stream.cancel("etcd's gRPC proxy needs a new token; the watches resume on a new stream");
      }
    }
    long wait = closedAt - scheduler.nanoTime();
    if (wait > 0) {
      scheduler.afterOrAtClose(Duration.ofNanos(wait), open);
    } else {
      open.run();
    }
  }
}
