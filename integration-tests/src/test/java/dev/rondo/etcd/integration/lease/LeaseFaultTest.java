package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.integration.Renewals;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests leases while members stop, restart and lose their quorum. */
@Timeout(120)
@WithFaultRig
class LeaseFaultTest {

  /** The time limit for every call, whatever happens to the cluster. */
  private static final Duration NEVER_LONGER = ofSeconds(15);

  /** Leaves a restart and an election so much time that the machine's load does not matter. */
  private static final Duration TTL = ofSeconds(21);

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = rig.start(PARTITIONABLE);
  }

  private ActiveFault loseQuorum() {
    return rig.begin(KILLED, rig.leader(), rig.follower());
  }

  private void recover(ActiveFault fault) {
    fault.close();
    cluster.awaitHealthy(PATIENCE);
  }

  @Test
  void renewsALeaseThroughADeposedLeaderThatMissedTheGrant() {
    assumeVersion(rig.backend().version().isAtLeast(3, 5), "3.5 or newer");
    var deposed = cluster.awaitLeader();
    var atDeposed = rig.connect(deposed).leases().with(call -> call.timeout(PATIENCE));
    var atOthers = rig.connect(rig.others(deposed)).leases();
    var isolation = rig.begin(ISOLATED, deposed);
    var id = atOthers.with(call -> call.timeout(PATIENCE)).grant(TTL).id();

    var kept = atDeposed.async().keep(id);
    var renewed = atDeposed.async().keepAliveOnce(id);
    isolation.close();

    assertThat(kept).succeedsWithin(PATIENCE);
    assertThat(renewed).succeedsWithin(PATIENCE);
  }

  @Test
  void aLeaseOutlivesTheRestartOfItsOnlyEndpoint() {
    var member = cluster.followers().get(0);
    var leases = rig.connect(member).leases();
    var lease = leases.keep(TTL);
    var states = statesOf(lease);

    member.restart();
    Renewals.awaitConfirmed(lease);

    assertThat(states).doesNotContain(LeaseState.LOST);
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(leases.timeToLive(lease.id())).isPresent();
    lease.close();
  }

  private static List<LeaseState> statesOf(KeptLease lease) {
    var states = new CopyOnWriteArrayList<LeaseState>();
    lease.onStateChange(status -> states.add(status.state()));
    return states;
  }

  @Test
  void aLeaseSurvivesAQuorumLossShorterThanItsTtl() {
    var leases = rig.connect().leases();
    var lease = leases.keep(ofSeconds(30)); // its renewal is due after 16.5 s at the latest
    var states = statesOf(lease);

    var outage = loseQuorum();
    await("a renewal is overdue").until(() -> lease.status().remaining().toSeconds() < 13);
    recover(outage);

    Renewals.awaitConfirmed(lease);
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(states).doesNotContain(LeaseState.LOST, LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(leases.timeToLive(lease.id())).isPresent();
    lease.close();
  }

  @Test
  @Measured
  void keepingALeaseNeverHangsWhileThereIsNoQuorum() {
    var leases = rig.connect().leases().with(call -> call.timeout(ofSeconds(3)));
    var before = leases.keep(ofSeconds(60));

    var outage = loseQuorum();
    var start = System.nanoTime();
    var refused = catchThrowableOfType(EtcdException.class, () -> leases.keep(ofSeconds(60)));
    before.close();
    var took = Duration.ofNanos(System.nanoTime() - start);
    recover(outage);

    assertThat(refused.code())
        .isIn(
            Code.DEADLINE_EXCEEDED,
            Code.SERVER_DEADLINE_EXCEEDED,
            Code.NO_LEADER,
            Code.UNAVAILABLE,
            Code.TIMEOUT,
            Code.TIMEOUT_DUE_TO_LEADER_FAIL,
            Code.TIMEOUT_DUE_TO_CONNECTION_LOST);
    Timed.check(() -> assertThat(took).isLessThan(NEVER_LONGER));
    try (KeptLease after = leases.keep(ofSeconds(60))) {
      assertThat(after.isAlive()).isTrue();
    }
  }

  @Test
  void renewalsFailOverFromAnIsolatedMember() {
    var cutOff = cluster.followers().get(0);
    var other = cluster.followers().get(1);
    var client = rig.connect(cutOff);
    var leases = client.leases();
    var lease = leases.keep(TTL);
    var states = statesOf(lease);
    client.connection().replaceEndpoints(List.of(cutOff.endpoint(), other.endpoint()));

    rig.begin(ISOLATED, cutOff);
    Renewals.awaitConfirmed(lease);

    assertThat(states).doesNotContain(LeaseState.LOST, LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(rig.connect(other).leases().timeToLive(lease.id())).isPresent();
    lease.close();
  }

  @Test
  void aNewlyGrantedLeaseIsVisibleThroughEveryMember() {
    var grants = rig.connect(cluster.leader()).leases();
    var others = cluster.members().stream().map(member -> rig.connect(member).leases()).toList();

    var calls = new ArrayList<CompletableFuture<?>>();
    for (var i = 0; i < 200; i++) {
      var id = grants.grant(ofSeconds(60)).id();
      for (var leases : others) {
        calls.add(leases.async().keepAliveOnce(id));
        calls.add(
            leases
                .async()
                .timeToLive(id)
                .thenAccept(found -> assertThat(found).as("lease " + id).isPresent()));
      }
    }

    CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).join();
  }

  @Test
  void aKeyBelongsToTheLeaseItWasPutWithLast() {
    var client = rig.connect();
    var leases = client.leases();
    var kv = client.kv();
    var first = leases.grant(ofSeconds(60)).id();
    var second = leases.grant(ofSeconds(60)).id();

    kv.put("moved", "1", put -> put.lease(first));
    kv.put("moved", "2", put -> put.lease(second));
    leases.revoke(first);
    assertThat(kv.get("moved")).isPresent();
    leases.revoke(second);

    assertThat(kv.get("moved")).isEmpty();
  }

  @Test
  void leasesAndTheirKeysAreThereAfterAllMembersWereRestarted() {
    var client = rig.connect();
    var leases = client.leases();
    var kv = client.kv();
    var lease = leases.grant(ofSeconds(60)).id();
    kv.put("kept", "through it all", put -> put.lease(lease));

    recover(rig.begin(KILLED, cluster.members().toArray(EtcdMember[]::new)));

    assertThat(leases.timeToLiveWithKeys(lease).orElseThrow().keys()).hasSize(1);
    leases.revoke(lease);
    assertThat(kv.get("kept")).isEmpty();
  }

  @Test
  void selfHealingLeasesRecoverAfterAQuorumLossLongerThanTheirTtl() {
    var client = rig.connect();
    var kv = client.kv();
    var healing = client.leases().selfHealing(ofSeconds(2));
    IntStream.range(0, 10).forEach(i -> healing.bind("workers/" + i, "here"));

    var outage = loseQuorum();
    await().until(() -> healing.status().state() == LeaseState.EXPIRED_UNCONFIRMED);
    recover(outage);

    await()
        .untilAsserted(
            () -> {
              assertThat(healing.status().state()).isEqualTo(LeaseState.ACTIVE);
              assertThat(IntStream.range(0, 10).mapToObj(i -> kv.get("workers/" + i)))
                  .allMatch(found -> found.isPresent());
            });
    healing.close();
    assertThat(kv.get("workers/0")).isEmpty();
  }
}
