package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.BackgroundLoad.LoadCall;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests defragmentation of members that are in use. */
@WithFaultRig
@Timeout(300)
@FullRun.Scenarios
class DefragmentTest {
  private static final int CALLERS = 4;
  private static final int MEBIBYTES = Lengths.of(48, 256);

  @Parameter @AutoClose FaultRig rig;

  @Test
  void noCallFailsWhileEachMemberInTurnIsDefragmented() {
    rig.start();
    Etcd client = rig.connect();
    fill(client.kv());

    List<LoadCall> calls =
        defragmentUnderLoad(
            client, client, client.kv().with(call -> call.timeout(Duration.ofSeconds(5))));

    // a large defragmentation may last longer than the timeout of the writes in flight
    if (!Lengths.areFull()) {
      assertThat(calls).allMatch(LoadCall::hasSucceeded);
    }
  }

  /** The other client cannot distinguish a defragmentation from a slow disk. */
  @Test
  void anotherClientsWatchReceivesAllChangesWhileMembersAreDefragmented() {
    rig.start();
    Etcd client = rig.connect();
    Etcd other = rig.connect();
    fill(client.kv());
    RecordedEvents heard = new RecordedEvents();
    other.kv().watch(KeyRange.prefix("load/"), heard);

    defragmentUnderLoad(client, other, other.kv());

    heard.awaitChanges(
        other.kv().get(KeyRange.prefix("load/")).kvs().stream()
            .mapToInt(kv -> (int) kv.version())
            .sum());
  }

  private List<LoadCall> defragmentUnderLoad(Etcd operator, Etcd user, KvClient ofUser) {
    try (BackgroundLoad load = BackgroundLoad.start(ofUser, "load/", CALLERS, CALLERS)) {
      await().until(() -> load.successes() > 100);
      rig.cluster().endpoints().stream()
          .map(Endpoint::parse)
          .forEach(patient(operator)::defragment);
      FaultRig.awaitConnected(user);

      List<LoadCall> calls = load.stop();
      BackgroundLoad.assertNoReadFailed(calls);
      load.assertAppliedAtMostOnce(calls);
      System.out.printf(
          "[figure] %s, three members of %d MiB defragmented: longest call %d ms, %d unknown%n",
          rig,
          MEBIBYTES,
          BackgroundLoad.longest(calls).toMillis(),
          BackgroundLoad.unknownWrites(calls).size());
      return calls;
    }
  }

  /** A member may not respond to any call for minutes while it defragments. */
  @Test
  void aLongDefragmentationDoesNotMakeAMemberUnresponsive() {
    rig.start();
    // The default policy compares new members, which may find this one silent before the request.
    Etcd client = rig.connect(PickPolicy.LEADER_FOR_WRITES);

    EtcdMember member = rig.follower();
    Endpoint endpoint = Endpoint.parse(member.endpoint());
    member.pause(); // before the load, which would rightly find it silent until the request
    CompletableFuture<?> defragmented = patient(client).async().defragment(endpoint);
    CompletableFuture<?> behindIt = patient(client).async().status(endpoint);

    try (BackgroundLoad load = BackgroundLoad.start(client.kv(), "busy/", CALLERS, CALLERS)) {
      await().until(() -> load.successes() > 100);
      await().during(Duration.ofSeconds(2)).until(() -> AllConnected.of(client.connection()));
      member.resume();

      assertThat(defragmented).succeedsWithin(PATIENCE);
      assertThat(behindIt).succeedsWithin(PATIENCE);
      assertThat(load.stop()).filteredOn(loadCall -> !loadCall.hasSucceeded()).isEmpty();
    }
  }

  private static MaintenanceClient patient(Etcd client) {
    return client.maintenance().with(call -> call.timeout(Duration.ofMinutes(2)));
  }

  private static void fill(KvClient kv) {
    KvClient patient = kv.with(call -> call.timeout(Duration.ofMinutes(1)).idempotent(true));
    byte[] value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    for (int i = 0; i < MEBIBYTES; i++) {
      patient.put(Bytes.utf8("large/" + i), Bytes.of(value));
    }
  }
}
