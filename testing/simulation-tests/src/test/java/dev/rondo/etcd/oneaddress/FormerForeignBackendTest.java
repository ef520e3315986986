package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.network.Addressing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a client whose L7 load balancer had a backend in another cluster for a while. */
class FormerForeignBackendTest {
  private static final ClusterSetup SETUP =
      new ClusterSetup("3.7.4", 3, Integer.MAX_VALUE, Optional.empty());

  private final SimulatedCluster cluster = new SimulatedCluster(new EventLoop(1), SETUP);
  private final ConsensusModel foreign = ConsensusModel.foreign(cluster.loop(), SETUP);
  private final SimulatedProcess process = cluster.newProcess(Addressing.REQUESTS);

  private void meetForeignBackend(Etcd etcd) {
    process.front().goRound();
    process.addBackend(foreign.members().get(0));
    for (int i = 0; i < 20; i++) {
      assertThat(etcd.kv().get("key")).isPresent();
    }
    process.front().offer(cluster.members());
  }

  @Test
  void aReadReturnsTheErrorOfItsOwnCluster() {
    try (Etcd etcd = process.connect(Etcd.builder())) {
      Revision old = etcd.kv().put("key", "1").header().revision();
      etcd.kv().compact(etcd.kv().put("key", "2").header().revision());
      meetForeignBackend(etcd);

      assertThatThrownBy(() -> etcd.kv().get("key", get -> get.revision(old)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.COMPACTED));
    }
  }

  @Test
  void aForeignErrorIsNotAcceptedWhileTheOwnClusterHasNoLeader() {
    try (Etcd etcd = process.connect(Etcd.builder())) {
      etcd.kv().put("key", "1");
      Revision beyondTheForeignCluster = etcd.kv().put("key", "2").header().revision();
      meetForeignBackend(etcd);
      process.addBackend(foreign.members().get(0));
      cluster.members().forEach(member -> member.isolate());
      var kv = etcd.kv().with(call -> call.timeout(ofSeconds(25)));
      cluster.advance(ofSeconds(3));

      assertThatThrownBy(() -> kv.get("key", get -> get.revision(beyondTheForeignCluster)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isNotEqualTo(Code.FUTURE_REVISION));
    }
  }

  @Test
  void atMostOneWriteFollowsALaterSwitchToTheOtherCluster() {
    try (Etcd etcd = process.connect(Etcd.builder().calls(call -> call.exactlyOnce(false)))) {
      etcd.kv().put("key", "");
      meetForeignBackend(etcd);
      cluster.advance(ofMinutes(2));

      process.front().offer(List.of());
      foreign.members().forEach(process::addBackend);
      for (int i = 0; i < 10; i++) {
        String key = "write" + i;
        assertThatThrownBy(() -> etcd.kv().put(key, "")).isInstanceOf(EtcdException.class);
      }

      assertThat(foreign.history().current().range("write")).hasSizeLessThanOrEqualTo(1);
    }
  }
}
