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
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests defragmentation of members that are in use. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(300)
@FullRun.Scenarios
class DefragmentTest {
  private static final int CALLERS = 4;
  private static final int MEBIBYTES = Lengths.of(48, 256);

  @Parameter EtcdBackend backend;

  @Test
  void noCallFailsWhileEachMemberInTurnIsDefragmented() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      await().until(() -> AllConnected.of(client.connection()));
      fill(client.kv());
      KvClient kv = client.kv().with(call -> call.timeout(Duration.ofSeconds(5)));

      try (BackgroundLoad load = BackgroundLoad.start(kv, "defragment/", CALLERS, CALLERS)) {
        await().until(() -> load.successes() > 100);
        long start = System.nanoTime();
        cluster.endpoints().stream().map(Endpoint::parse).forEach(patient(client)::defragment);
        long took = System.nanoTime() - start;
        List<BackgroundLoad.LoadCall> loadCalls = load.stop();

        // a defragmentation may last longer than the timeout of the writes in flight
        if (Lengths.areFull()) {
          BackgroundLoad.assertNoReadFailed(loadCalls);
          BackgroundLoad.unknownWrites(loadCalls);
        } else {
          assertThat(loadCalls).filteredOn(loadCall -> !loadCall.hasSucceeded()).isEmpty();
        }
        load.assertAppliedAtMostOnce(loadCalls);
        System.out.printf(
            "[figure] %s, three members of %d MiB defragmented in %d ms:"
                + " longest of %d calls %d ms%n",
            backend,
            MEBIBYTES,
            Duration.ofNanos(took).toMillis(),
            loadCalls.size(),
            loadCalls.stream().mapToLong(call -> call.took().toMillis()).max().orElseThrow());
      }
    }
  }

  /** The other client cannot distinguish a defragmentation from a slow disk. */
  @Test
  void anotherClientLeavesADefragmentingMemberAndReturns() {
    RecordedEvents heard = new RecordedEvents();
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build();
        Etcd other = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      await().until(() -> AllConnected.of(other.connection()));
      fill(client.kv());
      other.kv().watch(KeyRange.prefix("other/"), options -> {}, heard);

      try (BackgroundLoad load = BackgroundLoad.start(other.kv(), "other/", CALLERS, CALLERS)) {
        await().until(() -> load.successes() > 100);
        long start = System.nanoTime();
        cluster.endpoints().stream().map(Endpoint::parse).forEach(patient(client)::defragment);
        long took = System.nanoTime() - start;
        await().until(() -> AllConnected.of(other.connection()));
        List<BackgroundLoad.LoadCall> loadCalls = load.stop();

        BackgroundLoad.assertNoReadFailed(loadCalls);
        List<BackgroundLoad.LoadCall> unknown = BackgroundLoad.unknownWrites(loadCalls);
        load.assertAppliedAtMostOnce(loadCalls);
        heard.awaitChanges(
            other.kv().get(KeyRange.prefix("other/")).kvs().stream()
                .mapToInt(kv -> (int) kv.version())
                .sum());
        System.out.printf(
            "[figure] %s, three members of %d MiB defragmented by another client in %d ms:"
                + " longest of %d calls %d ms, %d writes of unknown outcome%n",
            backend,
            MEBIBYTES,
            Duration.ofNanos(took).toMillis(),
            loadCalls.size(),
            loadCalls.stream()
                .mapToLong(loadCall -> loadCall.took().toMillis())
                .max()
                .orElseThrow(),
            unknown.size());
      }
    }
  }

  /** A member may not respond to any call for minutes while it defragments. */
  @Test
  void aLongDefragmentationDoesNotMakeAMemberUnresponsive() {
    // The default policy compares new members, which may find this one silent before the request.
    var builder = Etcd.builder().policy(PickPolicy.LEADER_FOR_WRITES);
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd client = builder.endpoints(cluster.endpoints()).build()) {
      await().until(() -> AllConnected.of(client.connection()));
      EtcdMember member = cluster.followers().get(0);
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
