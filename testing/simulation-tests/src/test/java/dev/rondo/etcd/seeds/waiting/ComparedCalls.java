package dev.rondo.etcd.seeds.waiting;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes each call with both clients at the same moment. If the waiting client completes the call
 * within Rondo's default timeout, Rondo must complete it too, with two exceptions: {@link
 * #TIMING_MARGIN} and {@link #RETRANSMISSIONS}.
 */
final class ComparedCalls {
  /**
   * The time by which Rondo may be unluckier than the waiting client. TCP's backoff starts with the
   * first lost packet. For Rondo that may be a watch heartbeat, up to 1.5 s before it stops sending
   * writes, so its retransmissions come at other times. And a new connection comes up only with its
   * next SYN packet. The waiting client's outages therefore last this much longer, and it must
   * finish this long before the timeout.
   */
  static final Duration TIMING_MARGIN = Duration.ofMillis(1_500);

  /**
   * Rondo gives up a plain write whose member alone has been silent for this long, which covers
   * three TCP retransmissions. The member looks dead then, and otherwise the write would wait for
   * its whole timeout whenever a member really is dead.
   */
  private static final Duration RETRANSMISSIONS = Duration.ofMillis(1_600);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A time in which a member's responses could not reach Rondo, while those of others could. */
  private record Silence(Duration from, Duration until) {
    Duration overlap(Duration start, Duration end) {
      Duration later = from.compareTo(start) > 0 ? from : start;
      Duration earlier = until.compareTo(end) < 0 ? until : end;
      return earlier.compareTo(later) > 0 ? earlier.minus(later) : Duration.ZERO;
    }
  }

  private final SimulatedCluster cluster;
  private final SimulatedProcess process;
  private final List<Silence> silences = new ArrayList<>();
  private boolean isStopped;

  ComparedCalls(SimulatedCluster cluster, SimulatedProcess process) {
    this.cluster = cluster;
    this.process = process;
  }

  /** Records that one member is silent for Rondo from now on, for this long. */
  void memberIsSilentFor(Duration time) {
    silences.add(new Silence(cluster.now(), cluster.now().plus(time)));
  }

  /** Makes a call with both clients at this interval, until {@link #stop}. */
  void repeat(
      String name,
      Duration interval,
      Supplier<CompletableFuture<?>> ofRondo,
      Supplier<CompletableFuture<?>> ofWaitingClient) {
    process.after(
        interval,
        () -> {
          if (!isStopped) {
            compare(name, ofRondo.get(), ofWaitingClient.get());
            repeat(name, interval, ofRondo, ofWaitingClient);
          }
        });
  }

  private void compare(String name, CompletableFuture<?> rondo, CompletableFuture<?> waiting) {
    Duration start = cluster.now();
    CompletableFuture<Duration> waited = waiting.thenApply(done -> cluster.now().minus(start));
    var unused =
        rondo.exceptionally(
            failure -> {
              if (!isExcused(failure, start)) {
                var unusedToo = waited.thenAccept(took -> failIfInTime(name, took, failure));
              }
              return null;
            });
  }

  private boolean isExcused(Throwable failure, Duration start) {
    Duration from = start.minus(RETRANSMISSIONS); // earlier requests may have met the silence
    return failure instanceof EtcdException known
        && known.outcome() == WriteOutcome.UNKNOWN
        && silences.stream()
                .map(silence -> silence.overlap(from, cluster.now()))
                .reduce(Duration.ZERO, Duration::plus)
                .compareTo(RETRANSMISSIONS)
            >= 0;
  }

  private void failIfInTime(String name, Duration waited, Throwable failure) {
    if (waited.plus(TIMING_MARGIN).compareTo(TIMEOUT) <= 0) {
      String message = "a %s has failed, but the waiting client completed it in %s ms: %s";
      cluster.loop().fail(new AssertionError(message.formatted(name, waited.toMillis(), failure)));
    }
  }

  /** Starts no more calls, and waits until all calls have ended. */
  void stop() {
    isStopped = true;
    cluster.advance(TIMEOUT);
  }
}
