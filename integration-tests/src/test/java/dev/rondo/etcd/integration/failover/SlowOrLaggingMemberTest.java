package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.integration.kv.KvCall.KvCallResult;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.wire.RangeRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a follower that responds or applies late. The simulation checks the times. */
@WithFaultRig
@Timeout(180)
class SlowOrLaggingMemberTest {
  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  @ParameterizedTest
  @EnumSource(names = {"VERY_LATE", "THROTTLED"})
  void readsAvoidASlowFollowerAndReturnToIt(Fault fault) {
    rig.start(PROXIED);
    Etcd client = rig.connect(builder -> builder.liveness(PATIENCE, PATIENCE));
    EtcdMember follower = rig.follower();
    long id = follower.id();
    Supplier<List<Long>> servers = () -> KvCallResult.servers(KvCall.GET.tried(12, client.kv()));

    try (var unused = rig.begin(fault, follower)) {
      await().until(() -> !servers.get().contains(id) && countsAsSlow(client, id));
    }

    await().until(() -> servers.get().contains(id));
  }

  private static boolean countsAsSlow(Etcd client, long id) {
    return client.connection().endpoints().stream()
        .anyMatch(
            status ->
                status.slowBy().isPresent()
                    && status.member().equals(Optional.of(MemberId.of(id))));
  }

  /** To a client, a member that lags looks like a cluster that was restored from a backup. */
  @Test
  void watchesThatMoveToALaggingMemberReadOnceAndResume() {
    rig.requireAmong(EtcdBackend.processes());
    rig.start(rig.members().partitionable());
    EtcdMember leader = rig.leader();
    EtcdMember lagging = rig.follower();
    // A request with a revision is a check of the history.
    RequestCounter reads =
        RequestCounter.ofMessages(
            sent ->
                sent instanceof RangeRequest read
                    && read.getKey().toStringUtf8().equals("key")
                    && read.getRevision() == 0);
    KvClient writer = rig.connect(leader).kv();
    Etcd client =
        rig.connect(
            builder -> builder.grpc(GrpcTuning.builder().interceptor(reads).build()), leader);
    client.kv().get("key");
    client.kv().get("key"); // the client relies on the raft term after two responses
    List<RecordedEvents> heard = Stream.generate(RecordedEvents::new).limit(20).toList();
    heard.forEach(
        each -> client.kv().watch(KeyRange.key("key"), WatchOptions::resyncWhenCompacted, each));
    FaultRig.reconnect(client, leader, lagging);
    rig.cluster().link(leader, lagging).delay(ofMillis(500));
    writer.put("key", "first");
    heard.forEach(each -> each.awaitChanges(1));
    int before = reads.count();

    client.connection().replaceEndpoints(List.of(lagging.endpoint()));
    writer.put("key", "second");
    heard.forEach(each -> each.awaitChanges(2));

    assertThat(reads.count() - before).isLessThanOrEqualTo(1);
    assertThat(heard)
        .allSatisfy(each -> assertThat(each.told()).containsExactly("key=first", "key=second"))
        .flatMap(RecordedEvents::events)
        .noneMatch(WatchEvent.Resynced.class::isInstance);
  }
}
