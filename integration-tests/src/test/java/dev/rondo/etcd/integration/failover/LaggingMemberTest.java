package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a member that lags behind. To a client, it looks like a cluster that was restored from a
 * backup.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class LaggingMemberTest {
  private static final int WATCHES = 20;
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @Parameter EtcdBackend backend;

  @Test
  void watchesThatMoveToALaggingMemberReadOnceAndResume() {
    List<RecordedEvents> heard =
        IntStream.range(0, WATCHES).mapToObj(i -> new RecordedEvents()).toList();
    RequestCounter reads =
        RequestCounter.ofMessages(
            sent ->
                sent instanceof RangeRequest read
                    && read.getKey().equals(KEY)
                    && read.getRevision() == 0); // no history check
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start()) {
      EtcdMember leader = cluster.leader();
      EtcdMember lagging = cluster.followers().get(0);
      try (Etcd writer = Etcd.builder().endpoints(leader.endpoint()).build();
          Etcd client =
              Etcd.builder()
                  .endpoints(leader.endpoint())
                  .grpc(GrpcTuning.builder().interceptor(reads).build())
                  .build()) {
        client.kv().get("key");
        client.kv().get("key"); // the client relies on the raft term after two responses
        for (RecordedEvents each : heard) {
          client.kv().watch(KeyRange.key("key"), options -> options.resyncWhenCompacted(), each);
        }
        client.connection().replaceEndpoints(List.of(leader.endpoint(), lagging.endpoint()));
        await().until(() -> AllConnected.of(client.connection()));
        cluster.link(leader, lagging).delay(Duration.ofMillis(500));
        writer.kv().put("key", "first");
        await().until(() -> heard.stream().allMatch(each -> each.changes().size() == 1));
        int before = reads.count();

        client.connection().replaceEndpoints(List.of(lagging.endpoint()));
        writer.kv().put("key", "second");
        heard.forEach(each -> each.awaitChanges(2));

        assertThat(reads.count() - before).isLessThanOrEqualTo(1);
        assertThat(heard)
            .allSatisfy(each -> assertThat(each.told()).containsExactly("key=first", "key=second"))
            .flatMap(RecordedEvents::events)
            .noneMatch(WatchEvent.Resynced.class::isInstance);
      }
    }
  }
}
