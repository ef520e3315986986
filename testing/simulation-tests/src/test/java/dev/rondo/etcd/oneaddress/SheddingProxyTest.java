package dev.rondo.etcd.oneaddress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.network.Addressing;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time a client behind a sidecar that refuses some requests. */
class SheddingProxyTest {
  @ParameterizedTest(name = "status {0} for {1} requests in a row")
  @CsvSource({"503, 3", "429, 20"})
  void rejectedRequestsCauseNoReconnect(int code, int inARow) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedProcess process = cluster.newProcess();
      process.front().addSidecar();
      process.front().offer(List.of(cluster.leader()));
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      cluster.advance(Duration.ofSeconds(1));
      Status refusal = Status.UNAVAILABLE.withDescription("HTTP status code " + code);
      AtomicInteger left = new AtomicInteger();
      process.front().shedLoad(() -> left.getAndDecrement() > 0 ? refusal : Status.OK);

      for (int i = 0; i < 10; i++) {
        left.set(inARow);
        kv.get("key");
        cluster.advance(Duration.ofSeconds(1));
      }

      assertThat(process.front().dialed()).isOne();
    }
  }

  @Test
  void aRejectedFirstProbeDoesNotBypassTheClusterIdCheck() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      Status refusal = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
      process.front().addSidecar();
      process.front().shedLoad(() -> refusal);
      cluster.consensus().memberWasReplaced();
      cluster.restore(cluster.consensus().backup());
      cluster.advance(Duration.ofSeconds(2));

      process.front().shedLoad(() -> Status.OK);

      assertThatThrownBy(() -> kv.put("key", "value")).hasMessageContaining("allowNewCluster");
    }
  }
}
