package dev.rondo.etcd.balancer.connect;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;
import dev.rondo.etcd.balancer.transport.NettyView;
import java.time.Duration;

/**
 * The timeout of one try. It counts only the {@linkplain Limits#TICK ticks} in which the client was
 * able to receive data from the server. A wall-clock timeout would expire in a JVM that starts with
 * little CPU time, because such a JVM spends seconds loading classes.
 *
 * <p>Time in which the connection's event loop is stalled extends the timeout to at most twice its
 * length. The try must fail eventually, because the next try may get a working event loop.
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

  /**
   * Creates a timeout without starting it.
   *
   * @param onHang runs when the server has not responded for {@link ConnectLimits#HANG_TIME}
   * @param onExpired runs when the timeout expires
   */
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

  /** Records a response from the server. This restarts the hang detection, but not the timeout. */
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
      if (quietFor == ConnectLimits.HANG_TIME) { // a parallel try may reach another member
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
