package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Timer;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts fresh connection attempts beside an attempt that may be stuck permanently, for example in
 * a proxy, at an outdated address, or at a frozen member behind a load balancer. That attempt must
 * not delay the recovery for its whole timeout.
 *
 * <p>Each spare attempt runs for one interval, and is then replaced by the next spare attempt. Runs
 * in gRPC's synchronization context.
 */
final class SpareAttempts {
  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription("a newer connection attempt has replaced this one");

  private final ContextTimers timers;
  private final Supplier<Duration> interval;
  private final Supplier<ConnectAttempt> newAttempt;
  private @Nullable ConnectAttempt current;
  private @Nullable Timer next;

  SpareAttempts(
      ContextTimers timers, Supplier<Duration> interval, Supplier<ConnectAttempt> newAttempt) {
    this.interval = interval;
    this.timers = timers;
    this.newAttempt = newAttempt;
  }

  /** Schedules the first spare attempt. */
  void start() {
    next = timers.schedule(this::replace, interval.get());
  }

  private void replace() {
    cancel(REPLACED);
    start();
    current = newAttempt.get();
    current.start();
  }

  /** Cancels the current spare attempt, and starts no more. */
  void cancel(Status why) {
    Timer.stop(next);
    if (current != null) {
      current.cancel(why);
    }
  }
}
