package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;
import dev.rondo.etcd.balancer.transport.NettyView;
import java.time.Duration;

/**
 * The timeout of an attempt to connect. It counts only ticks in which the client could have heard
 * the server: a JVM that starts with little CPU time loads classes for seconds. A stalled event
 * loop doubles the timeout at most, because the next attempt may get one that works.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class ConnectTimeout {
  /** A server that sends nothing for this long hangs, and may be worth another attempt. */
  private static final int HANG_TICKS = LivenessSettings.ticks(Duration.ofMillis(500));

  private final TickClock clock;
  private final EventLoopPulse pulse;
  private final int limit; // in ticks
  private final Runnable onHang;
  private final Runnable onExpired;
  private int quietTicks;
  private int stalledTicks;

  /** Creates a timeout that has not started. */
  public ConnectTimeout(
      ContextTimers timers, NettyView netty, Duration limit, Runnable onHang, Runnable onExpired) {
    this.onHang = onHang;
    this.clock = new TickClock(timers, this::tick, () -> false);
    this.pulse = new EventLoopPulse(netty);
    this.limit = LivenessSettings.ticks(limit);
    this.onExpired = onExpired;
  }

  public void start() {
    clock.start();
  }

  /** Records a step of the attempt. The timeout goes on. */
  public void serverResponded() {
    quietTicks = 0;
  }

  public void cancel() {
    clock.stop();
  }

  private void tick(int now) {
    if (pulse.pollStalled()) {
      stalledTicks++;
    } else if (++quietTicks == HANG_TICKS) {
      onHang.run();
    }
    if (now >= limit + Math.min(stalledTicks, limit)) {
      clock.stop();
      onExpired.run();
    }
  }
}
