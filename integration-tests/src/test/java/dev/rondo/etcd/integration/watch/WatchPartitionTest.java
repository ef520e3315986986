package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests watches whose member is isolated from its peers or killed. The names of the tests contain
 * the numbers of scenarios in etcd's own tests, where such a watch ends. Here it resumes.
 */
@Timeout(120)
@WithFaultRig
@Measured
class WatchPartitionTest {

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private final RecordedEvents heard = new RecordedEvents();
  private final String key = "partition-" + System.nanoTime();

  private Watch watch(Etcd client) {
    return client.kv().watch(KeyRange.key(key), heard);
  }

  @ParameterizedTest
  @EnumSource
  void aWatchOnAnIsolatedMemberReportsDisconnectedAndCatchesUpLater(MemberRole role) {
    EtcdMember member = role.in(rig.start(PARTITIONABLE));
    Watch watch = watch(rig.connect(member));
    Etcd others = rig.connect(rig.others(member));

    long start = System.nanoTime();
    ActiveFault isolation = rig.begin(ISOLATED, member);
    await().until(() -> watch.state() != WatchState.ACTIVE);
    Duration noticed = Duration.ofNanos(System.nanoTime() - start);
    await().until(() -> watch.state() == WatchState.DISCONNECTED); // it may be STALE first
    others.kv().with(call -> call.timeout(PATIENCE).idempotent(true)).put(key, "missed");
    assertThat(heard.changes()).isEmpty();
    assertThat(watch.disconnectedFor()).isPresent();
    isolation.close();
    heard.awaitChanges(1);

    assertThat(heard.told()).startsWith(key + "=missed");
    assertThat(watch.end()).isEmpty();
    rig.figure(" a watch on a member that is cut off reports it", ofSeconds(5)).check(noticed);
  }

  @Test
  void aWatchFailsOverFromAKilledLeaderAndDeliversTheNextChangeOnce() {
    EtcdMember leader = LEADER.in(rig.start(PARTITIONABLE));
    Etcd client = rig.connect(leader);
    Watch watch = watch(client);
    client.connection().replaceEndpoints(rig.cluster().endpoints());

    ActiveFault loss = rig.begin(KILLED, leader);
    rig.cluster().awaitLeaderOtherThan(leader);
    rig.connect(rig.others(leader)).kv().put(key, "once");
    long start = System.nanoTime();
    heard.awaitChanges(1);
    Duration told = Duration.ofNanos(System.nanoTime() - start);
    loss.close();
    rig.cluster().awaitHealthy(PATIENCE);

    assertThat(heard.told()).containsExactly(key + "=once");
    assertThat(watch.end()).isEmpty();
    rig.figure(" a watch on a leader that was lost receives a change", ofSeconds(7)).check(told);
  }
}
