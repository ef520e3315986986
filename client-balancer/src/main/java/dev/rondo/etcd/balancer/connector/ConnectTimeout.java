package dev.rondo.etcd.balancer.connector;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.limits.Limits;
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
final class ConnectTimeout {
  private final TickClock clock;
  private final EventLoopPulse pulse;
  private final long limit;
  private final Runnable onHang;
  private final Runnable onExpired;
  private long quietFor;
  private long stalled;

  /** Creates a timeout that has not started. */
  ConnectTimeout(
      ContextTimers timers, NettyView netty, Duration limit, Runnable onHang, Runnable onExpired) {
    this.onHang = onHang;
    this.clock = new TickClock(timers, this::tick);
    this.pulse = new EventLoopPulse(netty);
    this.limit = Limits.wholeTicks(Timer.nanos(limit));
    this.onExpired = onExpired;
  }

  void start() {
    clock.start();
  }

  /** Records a step of the attempt. The timeout goes on. */
  void serverResponded() {
    quietFor = 0;
  }

  void cancel() {
    clock.stop();
  }

  private long tick() {
    if (pulse.poll() > 0) {
      stalled += TICK;
    } else {
      quietFor += TICK;
      if (quietFor
          == Limits.CONNECT_HANG_TIME) { // the server hangs, and may be worth another attempt
        onHang.run();
      }
    }
    if (clock.since(0) - Math.min(stalled, limit) >= limit) {
      clock.stop();
      onExpired.run();
    }
    return 0;
  }
}
