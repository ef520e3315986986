package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Timer;
import io.grpc.Status;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts fresh connection attempts beside an attempt that has a long connect timeout. That attempt
 * may be stuck permanently, for example in a proxy or at an outdated address, and must not delay
 * the recovery for its whole timeout.
 *
 * <p>Each spare attempt runs for the default connect timeout, and is then replaced by the next one.
 * So a client with a long timeout notices a recovery about as soon as a client with the default.
 * Runs in gRPC's synchronization context.
 */
final class SpareAttempts {
  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription("a newer connection attempt has replaced this one");

  private final ContextTimers timers;
  private final Supplier<ConnectAttempt> newAttempt;
  private @Nullable ConnectAttempt current;
  private @Nullable Timer next;

  SpareAttempts(ContextTimers timers, Supplier<ConnectAttempt> newAttempt) {
    this.timers = timers;
    this.newAttempt = newAttempt;
  }

  /** Schedules the first spare attempt. */
  void start() {
    next = timers.schedule(this::replace, ConnectionSettings.DEFAULT_CONNECT_TIMEOUT);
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
