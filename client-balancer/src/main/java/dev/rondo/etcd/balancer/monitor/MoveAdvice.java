package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Advises the owners of streams to move them, once a second. A stream whose owner would rather stay
 * is evicted in the end.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class MoveAdvice {
  private static final int REPEAT_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));
  private static final int HUNG_TICKS = LivenessSettings.ticks(Duration.ofSeconds(10));

  private final Map<AttemptStream, Integer> givenAt = new HashMap<>();

  /** Returns whether any stream has been advised. */
  boolean wasGiven() {
    return !givenAt.isEmpty();
  }

  /**
   * Called at each tick in which a stream should move.
   *
   * @param move runs if the owner agrees
   */
  void give(AttemptStream attempt, MonitoredStream stream, int tick, Runnable move) {
    Integer last = givenAt.get(attempt);
    if (last == null || tick - last >= REPEAT_TICKS) {
      givenAt.put(attempt, tick);
      stream.adviseMove(move);
    }
  }

  /** Evicts a stream that has been of no use for too many ticks, whatever its owner wants. */
  static void enforce(AttemptStream attempt, int uselessTicks, Status why) {
    if (uselessTicks >= HUNG_TICKS) {
      attempt.evict(why);
    }
  }
}
