package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that short-lived derived clients, such as those from {@code withTtl} or {@code namespace},
 * leak no leases and inherit the settings of their parent client.
 */
class DerivedClientsTest extends TwoProcesses {
  private static final Duration OTHER_TTL = ofSeconds(42);
  private static final Duration LONGEST_IDLE = ofSeconds(61);

  private List<Duration> leases() {
    return cluster.consensus().leaseTtls();
  }

  @Test
  void clientsWithTheSameTimeToLiveInSecondsShareOneLease() {
    for (int i = 0; i < 200; i++) {
      CoordinationClient derived = first.namespace("tenant-" + i + "/").with(call -> {});
      derived.withTtl(OTHER_TTL.minus(ofMillis(i))).lock("a").acquire(FOREVER).close();
    }

    assertThat(leases()).containsExactly(OTHER_TTL);
  }

  @Test
  void idleLeasesWithManyDifferentTtlsAllExpire() {
    for (int seconds = 5; seconds <= 50; seconds++) {
      first.withTtl(ofSeconds(seconds)).lock("a").acquire(FOREVER).close();
    }

    cluster.advance(LONGEST_IDLE.plusSeconds(50));

    assertThat(leases()).isEmpty();
  }

  @Test
  void idleLeasesOfSingleUseClientsExpire() {
    Connection connection = cluster.connect();
    for (int i = 0; i < 20; i++) {
      CoordinationClient.over(connection).lock("a").acquire(FOREVER).close();
    }

    cluster.advance(LONGEST_IDLE.plus(TTL));

    assertThat(leases()).isEmpty();
  }

  @Test
  void aSessionStaysAliveWhileALockIsHeldOrAwaited() {
    HeldLock held = first.lock("a").acquire(FOREVER);
    var waiting = queueFor(second.lock("a"));

    cluster.advance(ofMinutes(4));

    assertThat(held.confirm()).isTrue();
    held.close();
    assertThat(cluster.await(waiting).confirm()).isTrue();
  }

  @Test
  void anOccasionallyUsedSessionKeepsItsLease() {
    first.lock("a").acquire(FOREVER).close();
    List<Long> before = cluster.consensus().leaseIds();

    for (int i = 0; i < 10; i++) {
      cluster.advance(ofSeconds(29));
      first.lock("a").acquire(FOREVER).close();
    }

    assertThat(cluster.consensus().leaseIds()).isEqualTo(before);
  }

  @Test
  void anIdleLeaseIsNotRevokedBecauseACopyOfTheProcessMayUseIt() {
    Lock lock = first.withTtl(ofMinutes(10)).lock("a");
    lock.acquire(FOREVER).close();

    cluster.advance(LONGEST_IDLE);
    HeldLock next = lock.acquire(FOREVER);

    assertThat(leases()).hasSize(2);
    cluster.advance(ofMinutes(10));
    assertThat(leases()).hasSize(1);
    assertThat(next.confirm()).isTrue();
  }

  @Test
  void anIdleLeaseIsRevokedIfAKeyMayStillAppear() {
    Lock lock = first.withTtl(ofMinutes(10)).with(call -> call.timeout(ofSeconds(1))).lock("a");
    lock.acquire(FOREVER).close();
    cluster.members().forEach(member -> member.delayClients(ofSeconds(3)));
    var unanswered = lock.acquireAsync(ofSeconds(1));
    cluster.advance(ofSeconds(3));
    cluster.members().forEach(member -> member.delayClients(Duration.ZERO));

    cluster.advance(LONGEST_IDLE);

    assertThat(unanswered).isCompletedExceptionally();
    assertThat(leases()).isEmpty();
  }

  @Test
  void groupsAndRegistriesHaveTheTimeToLiveOfTheirClient() {
    CoordinationClient client = first.withTtl(OTHER_TTL).namespace("n/").with(call -> {});

    client.group("a").join("me", "");
    cluster.await(client.async().with(call -> {}).group("b")).join("me", "");
    client.registry("c/", Codec.utf8()).register("orders", "me", "").awaitRegistered(FOREVER);

    assertThat(client.ttl()).isEqualTo(OTHER_TTL);
    assertThat(leases()).containsExactly(OTHER_TTL, OTHER_TTL, OTHER_TTL);
  }

  @Test
  void aGroupRejectsAnInvalidTtlBeforeOpeningAWatch() {
    assertThatIllegalArgumentException().isThrownBy(() -> first.group("a", Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> first.async().group("a", Duration.ZERO));

    cluster.advance(MOMENT);
    assertThat(cluster.members()).allMatch(member -> member.watchedKeys().isEmpty());
  }

  @Test
  void derivedKvAndLeaseClientsLeaveOnlyOneLeasePerConnection() {
    Connection connection = cluster.connect();

    for (int i = 0; i < 50; i++) {
      KvClient.over(connection)
          .with(call -> call.exactlyOnce(true).batching(true))
          .namespace("tenant-" + i + "/")
          .guardedBy(Compare.missing("closed"))
          .put("a", "");
      LeaseClient.over(connection).with(call -> {}).namespace("n/").keep(OTHER_TTL).close();
    }

    assertThat(leases()).as("that of exactly-once writes").hasSize(1);
  }
}
