package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The packets that one link drops, and the time that TCP needs to get them through. The model has
 * no fast retransmit, so each lost packet waits for a retransmission timeout, and holds up all
 * later data in its direction.
 */
public final class PacketLoss {
  /** Linux adds the round-trip time to this minimum, and doubles the sum after each timeout. */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(200);

  /** Since version 6.5, Linux repeats the first SYN packets of a connection at this interval. */
  private static final Duration SYN_INTERVAL = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final String link;
  private long outageEnd;
  private double rate;
  private Consumer<Duration> onStall = time -> {};

  PacketLoss(EventLoop loop, String link) {
    this.loop = loop;
    this.link = link;
  }

  /**
   * Drops all packets for this long. Data gets through with the first retransmission after that.
   */
  public void dropAllFor(Duration time) {
    loop.note(link, "drops all packets for", time);
    outageEnd = loop.now() + time.toNanos();
  }

  /** Drops each packet with this probability from now on. */
  public void setRate(double given) {
    loop.note(link, "drops packets at a rate of", given);
    rate = given;
  }

  /** Calls {@code listener} when data is lost, with the time until it gets through. */
  public void onStall(Consumer<Duration> listener) {
    onStall = listener;
  }

  /** Returns the time at which a connection that is opened now is established. */
  long establishedAt() {
    long time = loop.now();
    while (isLostAt(time)) {
      time += SYN_INTERVAL.toNanos();
    }
    return time;
  }

  /** Returns the time at which a packet that is first sent now gets through. */
  long getsThroughAt(Duration roundTrip) {
    long time = loop.now();
    for (long timeout = MIN_TIMEOUT.plus(roundTrip).toNanos(); isLostAt(time); timeout *= 2) {
      time += timeout;
    }
    if (time > loop.now()) {
      onStall.accept(Duration.ofNanos(time - loop.now()));
    }
    return time;
  }

  private boolean isLostAt(long time) {
    return time < outageEnd || (rate > 0 && loop.chance(rate));
  }
}
