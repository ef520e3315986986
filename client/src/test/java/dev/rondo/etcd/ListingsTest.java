package dev.rondo.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.CacheStatus;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.KeptLeaseStatus;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests on simulated time how a connection lists its leases, watches and caches. */
class ListingsTest {
  private static final Duration TTL = Duration.ofSeconds(9);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final KeyRange RANGE = KeyRange.prefix("secret/");

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  @AutoClose private final Etcd etcd = cluster.newProcess().connect(Etcd.builder());
  private final KvClient kv = etcd.kv();
  private final LeaseClient leases = etcd.leases();

  @Test
  void aLeaseIsListedOnceUntilItsLastHandleIsClosed() {
    KeptLease first = leases.keep(TTL);
    KeptLease second = first.share();
    var expected =
        new KeptLeaseStatus(first.id(), LeaseState.ACTIVE, TTL, first.status().remaining());
    assertThat(leases.keptLeases()).containsExactly(expected);

    first.close();
    assertThat(leases.keptLeases()).hasSize(1);

    second.close();
    assertThat(leases.keptLeases()).isEmpty();
  }

  @Test
  void theRemainingTtlOfALeaseRunsDownToZeroInAnOutage() {
    leases.keep(TTL);
    Duration before = lease().remaining();

    cluster.members().forEach(SimulatedMember::freeze);
    cluster.advance(Duration.ofSeconds(7));
    assertThat(lease().state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(lease().remaining()).isEqualTo(before.minusSeconds(7));

    cluster.advance(Duration.ofSeconds(2));
    assertThat(lease().state()).isEqualTo(LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(lease().remaining()).isZero();
  }

  @Test
  void aLeaseThatNoServerHasConfirmedIsNotListed() {
    var kept = leases.async().keep(leases.grant(TTL).id());
    assertThat(leases.keptLeases()).isEmpty();

    cluster.await(kept);
    assertThat(lease().ttl()).isEqualTo(TTL);
  }

  @Test
  void aSelfHealingLeaseStaysListedWhileItIsLost() {
    SelfHealingLease healing = leases.selfHealing(TTL);

    leases.revoke(healing.id());
    cluster.runUntil("it is lost", () -> lease().state() == LeaseState.LOST);
    cluster.runUntil("it is back", () -> lease().state() == LeaseState.ACTIVE);

    assertThat(lease().id()).isEqualTo(healing.id());
  }

  @Test
  void anIdleWatchHasNoLag() {
    kv.watch(RANGE, batch -> {});
    Revision last = put("a");

    cluster.advance(Duration.ofMinutes(3));

    Duration staleness = watch().staleness();
    assertThat(staleness).isLessThan(Duration.ofMillis(1_300));
    assertThat(watch())
        .isEqualTo(
            new WatchStatus(
                RANGE, WatchState.ACTIVE, last, 0, 0, Duration.ZERO, Duration.ZERO, staleness));
  }

  @Test
  void unconsumedEventsCountAsWatchLag() {
    WatchIterator changes = kv.watchIterator(RANGE);
    var unused = kv.async().put("secret/a", "12");
    cluster.runUntil("it has arrived", () -> watch().bufferedEvents() == 1);

    cluster.advance(SECOND);
    assertThat(watch().lag()).isEqualTo(SECOND);
    assertThat(watch().bufferedBytes()).isEqualTo(10);

    changes.next();
    assertThat(changes.next(Duration.ZERO)).isEmpty();
    assertThat(watch().lag()).isZero();
  }

  @Test
  void theLagOfAPausedWatchKeepsGrowingThroughADisconnect() {
    WatchIterator changes = kv.watchIterator(RANGE, options -> options.bufferEvents(1));
    put("a");
    var unused = kv.async().put("secret/b", "12");
    cluster.runUntil("it pauses", () -> watch().state() == WatchState.BEHIND);

    cluster.members().forEach(SimulatedMember::kill);
    changes.next();
    changes.next(Duration.ZERO);
    cluster.advance(Duration.ofSeconds(20));
    assertThat(watch().state()).isEqualTo(WatchState.DISCONNECTED);
    assertThat(watch().lag()).isEqualTo(Duration.ofSeconds(20));

    cluster.members().forEach(SimulatedMember::heal);
    cluster.runUntil("it resumes", () -> watch().state() == WatchState.ACTIVE);
    assertThat(watch().inactiveFor()).isZero();
  }

  @Test
  void aCacheIsListedWithItsSizeAndState() {
    put("a");
    Revision last = put("b");

    var loading = kv.async().cache(RANGE);
    assertThat(kv.caches())
        .containsExactly(
            new CacheStatus(RANGE, CacheState.RELOADING, Revision.NONE, 0, 0, Duration.ZERO));

    Duration staleness = cluster.await(loading).staleness();
    assertThat(kv.caches())
        .containsExactly(new CacheStatus(RANGE, CacheState.ACTIVE, last, 2, 20, staleness));

    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(SECOND);
    assertThat(kv.caches())
        .extracting(CacheStatus::state, CacheStatus::keys)
        .containsExactly(tuple(CacheState.DISCONNECTED, 2L));
  }

  @Test
  void listsNamespacedCachesAndLockWatchesWithoutKeysInToString() {
    kv.namespace("app/").cache(RANGE);
    etcd.coordination().lock("secret").acquire(TTL);
    var unused = etcd.coordination().lock("secret").acquireAsync(TTL);

    cluster.advance(SECOND);

    KeyRange whole = KeyRange.prefix("app/secret/");
    assertThat(kv.caches()).extracting(CacheStatus::range).containsExactly(whole);
    assertThat(kv.watches()).extracting(WatchStatus::range).startsWith(whole).hasSizeGreaterThan(1);
    assertThat(leases.keptLeases()).isNotEmpty();
    assertThat(kv.watches() + " " + kv.caches()).doesNotContain("secret");
  }

  @Test
  void closedOrFailedWatchesCachesAndLeasesAreNeitherListedNorRetained() {
    List<WeakReference<Object>> ended = new ArrayList<>();
    kv.watch(tracked(KeyRange.key("closed"), ended), batch -> {}).close();
    tracked(kv.cache(RANGE), ended).close();
    tracked(kv.cache(RANGE, options -> options.maxKeys(1)), ended);
    put("a");
    put("b");
    tracked(leases.selfHealing(TTL), ended).close();
    // The simulated cluster's log retains this instance, so the test tracks a copy.
    LeaseId lost = leases.grant(TTL).id();
    leases.keep(tracked(new LeaseId(lost.value()), ended));
    leases.revoke(lost);
    cluster.advance(TTL);
    cluster.members().forEach(SimulatedMember::kill);
    assertThatThrownBy(() -> kv.cache(tracked(KeyRange.key("failed"), ended)))
        .isInstanceOf(EtcdException.class);

    cluster.advance(Duration.ofMinutes(2));
    System.gc();

    assertNothingIsListed();
    assertThat(ended).extracting(WeakReference::get).containsOnlyNulls();
  }

  @Test
  void aClosedConnectionListsNothing() {
    kv.cache(RANGE);
    leases.keep(TTL);
    leases.selfHealing(TTL);

    etcd.close();

    assertNothingIsListed();
  }

  private static <T> T tracked(T object, List<WeakReference<Object>> references) {
    references.add(new WeakReference<>(object));
    return object;
  }

  private void assertNothingIsListed() {
    assertThat(kv.watches()).isEmpty();
    assertThat(kv.caches()).isEmpty();
    assertThat(leases.keptLeases()).isEmpty();
  }

  private Revision put(String name) {
    return kv.put("secret/" + name, "12").header().revision();
  }

  private WatchStatus watch() {
    return assertThat(kv.watches()).singleElement().actual();
  }

  private KeptLeaseStatus lease() {
    return assertThat(leases.keptLeases()).singleElement().actual();
  }
}
