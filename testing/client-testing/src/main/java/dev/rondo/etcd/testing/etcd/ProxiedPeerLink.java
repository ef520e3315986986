package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.TcpProxy.Direction;
import java.time.Duration;

/**
 * A link through two proxies.
 *
 * <p>Members send messages over connections that either of them may have opened, so faults apply to
 * one direction of both proxies. {@link #cut} is different: it refuses the connections that the
 * first member opens to the second. Messages may still arrive over those that the second one opens.
 */
final class ProxiedPeerLink implements PeerLink {
  private final TcpProxy opened; // connections that the sender opens
  private final TcpProxy answered; // connections that the receiver opens

  ProxiedPeerLink(TcpProxy opened, TcpProxy answered) {
    this.opened = opened;
    this.answered = answered;
  }

  @Override
  public void cut() {
    opened.refuse();
  }

  @Override
  public void drop() {
    opened.withhold(Direction.TO_TARGET);
    answered.withhold(Direction.TO_CLIENT);
  }

  @Override
  public void delay(Duration delay) {
    opened.delay(Direction.TO_TARGET, delay);
    answered.delay(Direction.TO_CLIENT, delay);
  }

  @Override
  public void heal() {
    opened.heal(Direction.TO_TARGET);
    answered.heal(Direction.TO_CLIENT);
    opened.accept();
  }
}
