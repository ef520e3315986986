package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.FaultSchedule;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/**
 * Some leases, watches and calls of a connection make trouble while members fail, and the others
 * must not notice. Only in a full run, because the faults must outlast the leases.
 */
@WithFaultRig
@Timeout(300)
@FullRun.BeforeRelease
class NoisyNeighboursUnderFaultsTest {
  private static final Duration TTL = ofSeconds(20);
  private static final Duration LONG_WAIT = ofSeconds(40);
  private static final int STREAMS = 20;
  private static final int WRITERS = 3;

  @Parameter @AutoClose FaultRig rig;

  private static KvClient patient(Etcd etcd) {
    return etcd.kv().with(call -> call.timeout(LONG_WAIT));
  }

  private static KeyRange busyKey(int writer) {
    return KeyRange.key("a/writer-" + writer);
  }

  @Test
  void healthyTrafficIsUnaffectedByFailingLeasesDeniedWatchesOverloadAndALearner() {
    rig.requireAmong(EtcdBackend.processes());
    var limited = rig.members().partitionable().flag("--max-concurrent-streams=" + STREAMS);
    Guarded guarded = Guarded.guard(rig.start(limited.flag("--bcrypt-cost=4")));
    try (Etcd root = guarded.root()) {
      rig.addLearner(root);
      try (Etcd alice = guarded.alice()) {
        requireUndisturbed(alice, () -> makeTrouble(alice, root));
      }
    }
  }

  private static void makeTrouble(Etcd alice, Etcd root) {
    LeaseClient leases = alice.leases().with(call -> call.timeout(LONG_WAIT));
    LeaseId spoilt = leases.keep(leases.grant(TTL).id()).id();
    patient(root)
        .with(call -> call.idempotent(true))
        .put("b/" + spoilt, "", put -> put.lease(spoilt));

    KvClient kv = patient(alice);
    assertThatThrownBy(() -> kv.watch(KeyRange.prefix("b/"), batch -> {}))
        .hasMessageContaining("permission denied");
    kv.watch(busyKey(0), batch -> {}).close();

    IntStream.range(0, 5 * STREAMS)
        .mapToObj(i -> kv.async().with(call -> call.idempotent(true)).put("a/burst/" + i, ""))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void healthyTrafficIsUnaffectedByNewWatchesThroughAGrpcProxy() {
    rig.requireAmong(EtcdBackend.processes());
    try (GrpcProxy proxy = GrpcProxy.start(rig.start(PARTITIONABLE));
        Etcd etcd = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      requireUndisturbed(
          etcd,
          () ->
              IntStream.range(0, 2 * WRITERS) // half of these keys are watched already
                  .mapToObj(i -> patient(etcd).async().watch(busyKey(i), batch -> {}))
                  .toList()
                  .forEach(watch -> watch.join().close()));
    }
  }

  private void requireUndisturbed(Etcd etcd, Runnable trouble) {
    KeptLease lease = etcd.leases().keep(etcd.leases().grant(TTL).id());
    HeldLock lock = etcd.coordination().withTtl(TTL).lock("a/lock").acquire(LONG_WAIT);
    List<RecordedEvents> watches = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      watches.add(new RecordedEvents());
      etcd.kv().watch(busyKey(i), watches.get(i));
    }

    try (BackgroundLoad load = BackgroundLoad.start(patient(etcd), "a/", 2, WRITERS)) {
      Runnable step =
          () -> {
            trouble.run();
            Sleep.of(ofMillis(500));
          };
      new FaultSchedule(rig, new Random(1)).run(TTL.multipliedBy(2), List.of(step));

      BackgroundLoad.assertNoReadFailed(load.stop());
      BackgroundLoad.unknownWrites(load.calls());
      load.assertAppliedAtMostOnce(load.calls());
    }
    assertThat(lease.isAlive()).isTrue();
    assertThat(lock.confirm()).isTrue();
    for (int i = 0; i < WRITERS; i++) {
      requireEachVersionOnce(watches.get(i), etcd.kv(), busyKey(i));
    }
  }

  private static void requireEachVersionOnce(RecordedEvents watch, KvClient kv, KeyRange key) {
    await()
        .atMost(LONG_WAIT)
        .untilAsserted(
            () ->
                assertThat(watch.changes())
                    .extracting(change -> ((WatchEvent.Put) change).kv().version())
                    .isEqualTo(
                        LongStream.rangeClosed(1, kv.get(key).kvs().get(0).version())
                            .boxed()
                            .toList()));
    assertThat(watch.ends).isEmpty();
  }
}
