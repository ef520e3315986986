package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts fresh connection attempts beside an attempt that may be stuck permanently, for example in
 * a proxy, at an outdated address, or at a frozen member behind a load balancer. That attempt must
 * not delay the recovery for its whole timeout.
 *
 * <p>Each spare attempt runs until the next spare attempt replaces it. Runs in gRPC's
 * synchronization context.
 */
final class SpareAttempts {
  /**
   * Limits the spares that try to get past a frozen member. The members may all be overloaded
   * instead, and each additional connection of a fleet then prolongs the overload.
   */
  private static final int QUICK_SPARES = 2;

  /**
   * The delay before each of those spares. Both start within the default call timeout. The second
   * spare is left out if the attempt ends after the default connect timeout, because the next
   * attempt then opens a connection anyway.
   */
  private static final Duration QUICK_INTERVAL = Duration.ofSeconds(2);

  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription("a newer connection attempt has replaced this one");

  private final ContextTimers timers;
  private final boolean isEndless;
  private final Supplier<ConnectAttempt> newAttempt;
  private @Nullable ConnectAttempt current;
  private @Nullable Timer next;
  private int quickSparesLeft;

  /**
   * Creates an instance without starting it.
   *
   * @param startsQuickly whether to begin with the {@link #QUICK_SPARES}
   * @param isEndless whether to keep starting spares at intervals of the default connect timeout,
   *     so that a long timeout delays a recovery no more than the default timeout does
   */
  SpareAttempts(
      ContextTimers timers,
      boolean startsQuickly,
      boolean isEndless,
      Supplier<ConnectAttempt> newAttempt) {
    this.timers = timers;
    this.quickSparesLeft = startsQuickly ? QUICK_SPARES : 0;
    this.isEndless = isEndless;
    this.newAttempt = newAttempt;
  }

  /** Schedules the next spare attempt, if there is one. */
  void start() {
    if (quickSparesLeft > 0) {
      quickSparesLeft--;
      next = timers.schedule(this::replace, QUICK_INTERVAL);
    } else if (isEndless) {
      next = timers.schedule(this::replace, ConnectionSettings.DEFAULT_CONNECT_TIMEOUT);
    }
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
