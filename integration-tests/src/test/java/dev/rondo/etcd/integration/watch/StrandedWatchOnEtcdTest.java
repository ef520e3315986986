package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a quiet watch whose next revision has been compacted, while its member pauses. */
@Timeout(120)
class StrandedWatchOnEtcdTest {
  @ParameterizedTest(name = "{0}")
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void isStaleDuringThePauseAndThenContinues(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      EtcdMember host = cluster.followers().get(0);
      try (Etcd etcd = Etcd.builder().endpoints(host.endpoint()).build();
          Watch quiet = etcd.kv().watch(KeyRange.key("quiet"), batch -> {})) {
        etcd.connection().replaceEndpoints(List.of(host.endpoint(), cluster.leader().endpoint()));
        etcd.kv().put("other", "first");
        etcd.kv().put("other", "second");
        etcd.kv().compact(etcd.kv().put("other", "third").header().revision());

        host.pause();
        await().until(() -> stateOfFirstEndpoint(etcd) != EndpointStatus.State.CONNECTED);
        await().until(() -> quiet.state() == WatchState.STALE || quiet.end().isPresent());
        host.resume();
        Revision change = etcd.kv().put("quiet", "changed").header().revision();

        await().until(() -> quiet.revision().compareTo(change) >= 0 || quiet.end().isPresent());
        assertThat(quiet.end()).isEmpty();
      }
    }
  }

  private static EndpointStatus.State stateOfFirstEndpoint(Etcd etcd) {
    return etcd.connection().endpoints().get(0).state();
  }
}
