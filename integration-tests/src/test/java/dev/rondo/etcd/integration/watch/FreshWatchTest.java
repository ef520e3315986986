package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.HUNG_DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that all that relies on a watch goes on soon when its follower fails without a sign. */
@WithFaultRig
@FullRun.Scenarios
@Measured
@Timeout(120)
class FreshWatchTest {
  private static final KeyRange RANGE = KeyRange.prefix("config/");
  private static final Duration GOAL = Duration.ofMillis(1_500);

  @Parameter @AutoClose FaultRig rig;
  private Etcd other;
  private Etcd client;
  private EtcdMember follower;

  private void start(Fault fault) {
    rig.requireAmong(EtcdBackend.processes());
    rig.start(rig.members(fault));
    follower = rig.follower();
    other = rig.connect(rig.leader());
    client = rig.connect(follower);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "ISOLATED", "BEHIND", "HUNG_DISK"})
  void watchesCachesLocksAndDirectoriesFailOverFromAFaultyFollower(Fault fault) {
    start(fault);
    HeldLock held = other.coordination().lock("job").acquire(PATIENCE);
    other.kv().put("services/orders/a", "up");
    RecordedEvents heard = new RecordedEvents();
    Watch watch = client.kv().watch(RANGE, heard);
    KeyCache cache = client.kv().cache(RANGE);
    ServiceDirectory<String> directory =
        client.coordination().registry("services/", Codec.utf8()).directory();
    var acquired = client.coordination().lock("job").acquireAsync(PATIENCE);
    directory.awaitLoaded(PATIENCE);
    await()
        .until(
            () ->
                client.kv().watches().stream()
                        .filter(each -> each.state() == WatchState.ACTIVE)
                        .count()
                    >= 4);
    client.connection().replaceEndpoints(rig.cluster().endpoints());
    FaultRig.awaitConnected(client);

    try (var unused = rig.begin(fault, follower)) {
      long start = System.nanoTime();
      other.kv().put("config/key", "1");
      other.kv().delete("services/orders/a");
      held.close();
      await()
          .pollInterval(Duration.ofMillis(10))
          .until(
              () ->
                  acquired.isDone()
                      && heard.changes().size() == 1
                      && cache.get("config/key").isPresent()
                      && directory.instances("orders").isEmpty());
      rig.figure(" the follower " + fault + ": watch, cache, lock and directory", GOAL)
          .check(Duration.ofNanos(System.nanoTime() - start));

      var moved =
          new ConnectionEvent.Rotated(
              "watch", Endpoint.parse(follower.endpoint()), Code.UNAVAILABLE);
      await().until(() -> rig.events().contains(moved));
      other.kv().put("config/key", "2");
      heard.awaitChanges(2);
    }
    assertThat(heard.told()).containsExactly("config/key=1", "config/key=2");
    assertThat(acquired.join().isHeld()).isTrue();
    assertThat(watch.end()).isEmpty();
  }

  @Test
  void aCacheBecomesStaleWhileItsOnlyMemberHasAHungDisk() {
    start(HUNG_DISK);
    List<CacheState> states = new CopyOnWriteArrayList<>();
    KeyCache cache = client.kv().cache(RANGE);
    cache.onStateChange(states::add);

    try (var unused = rig.begin(HUNG_DISK, follower)) {
      other.kv().put("config/key", "1");
      other.kv().put("config/key", "2");
      await().until(() -> !states.isEmpty());

      assertThat(states.get(0)).isEqualTo(CacheState.STALE);
      assertThat(cache.staleness()).isGreaterThan(Duration.ofSeconds(2));
    }

    await().until(() -> cache.state() == CacheState.ACTIVE && cache.staleness().toSeconds() < 2);
    assertThat(cache.get("config/key").orElseThrow().value().utf8()).isEqualTo("2");
  }
}
