package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.RenewerFixture.DUE;
import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SharedLeaseTest {
  private final RenewerFixture given = new RenewerFixture();
  private final KeptLeaseHandle lease = given.keep(LEASE);

  @Test
  void isRevokedWhenItsLastHandleCloses() {
    var other = lease.share();
    assertThat(other.id()).isEqualTo(LEASE);

    lease.close();
    lease.close();
    given.advance(DUE);
    assertThat(given.revoked).isEmpty();
    assertThat(lease.isAlive()).isFalse();
    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
    assertThat(other.isAlive()).isTrue();
    assertThat(given.server.renewals()).hasSize(1);
    other.close();
    given.run();

    assertThat(given.revoked).containsExactly(LEASE);
    assertThat(given.heard).containsExactly(LeaseState.CLOSED);
    assertThat(given.server.open()).isEmpty();
  }

  @Test
  void allHandlesSeeTheLossOfTheLease() {
    var other = lease.share();
    given.server.gone.add(LEASE);

    given.advance(DUE);

    var loss = new LeaseLoss(LEASE, LeaseLoss.Reason.REVOKED);
    assertThat(given.heard).containsExactly(LeaseState.LOST, loss);
    assertThat(lease.isAlive()).isFalse();
    assertThat(other.isAlive()).isFalse();
    assertThat(other.whenLost()).isCompletedWithValue(loss);
    assertThatThrownBy(other::share)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "lease " + LEASE + " cannot be shared: it is LOST; get a new lease with keep(ttl)");
    other.close();
    lease.close();
    assertThat(given.revoked).isEmpty();
  }

  @Test
  void isNotAliveOnceItsTtlHasElapsed() {
    given.server.silence();

    given.advance(TTL.minusSeconds(3));
    assertThat(lease.status().state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(lease.isAlive()).isTrue();
    given.advance(TTL.minus(DUE));

    assertThat(lease.isAlive()).isFalse();
    assertThat(lease.share().isAlive()).isFalse();
  }

  @Test
  void releasingOneHandleReleasesAllHandles() {
    var other = lease.share();

    lease.release();
    other.close();
    lease.close();
    given.run();

    assertThat(given.revoked).isEmpty();
    assertThat(other.isAlive()).isFalse();
    assertThat(given.server.open()).isEmpty();
    assertThatThrownBy(lease::share)
        .hasMessageEndingWith("it is CLOSED; get a new lease with keep(ttl)");
  }

  @Test
  void aClosedHandleCannotBeShared() {
    lease.close();

    assertThatThrownBy(lease::share).isInstanceOf(IllegalStateException.class);
  }
}
