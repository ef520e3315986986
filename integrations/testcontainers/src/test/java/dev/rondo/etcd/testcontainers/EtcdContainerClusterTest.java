package dev.rondo.etcd.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.testing.Slow;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;

@Slow
@NeedsEngine
class EtcdContainerClusterTest {
  @AutoClose
  private final EtcdContainerCluster cluster = new EtcdContainerCluster(TestImage.name(), 3);

  private final DockerClient engine = DockerClientFactory.instance().client();

  @Test
  void advertisesItsEndpointsAndReplacesAPausedLeader() {
    cluster.start();
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      assertThat(etcd.cluster().list().stream().flatMap(member -> member.clientUrls().stream()))
          .map(Object::toString)
          .containsExactlyInAnyOrderElementsOf(cluster.endpoints());
      EtcdContainer first = cluster.awaitLeader();
      assertThat(etcd.maintenance().status(Endpoint.parse(first.endpoint())).isLeader()).isTrue();

      first.pause();
      EtcdContainer second = cluster.awaitLeader();

      assertThat(second).isNotSameAs(first);
      assertThatThrownBy(cluster::awaitHealthy)
          .hasMessage(first.name() + " is paused: call resume() first");
      first.resume();
      assertThat(cluster.awaitLeader()).isNotSameAs(first);
      cluster.awaitHealthy();
    }
  }

  @Test
  void comesBackAtTheSameEndpointsAfterAllMembersWereKilled() {
    cluster.start();
    List<String> endpoints = cluster.endpoints();
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).build()) {
      etcd.kv().put("orders/17", "paid");
      cluster.members().forEach(EtcdContainer::kill);

      cluster.member(2).restart(); // in another order, so that the members get other IP addresses
      assertThatThrownBy(cluster::awaitLeader)
          .hasMessageContaining("only 1 of 3 members are running");
      assertThatThrownBy(cluster.member(2).withStartupTimeout(Duration.ofMillis(1))::awaitHealthy)
          .hasMessageStartingWith("etcd-2 is not healthy after 1 ms");
      cluster.member(0).restart();
      cluster.member(1).restart();
      cluster.withStartupTimeout(Duration.ofMinutes(1)).awaitHealthy();

      assertThat(cluster.endpoints()).isEqualTo(endpoints);
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Test
  void runsWithPreVoteUnlessAFlagSwitchesItOff() {
    cluster.withFlags("--logger=zap").member(2).withFlags("--pre-vote=false");

    cluster.start();

    assertThat(cluster.member(0).getLogs()).contains("\"pre-vote\":true");
    assertThat(cluster.member(2).getLogs()).contains("\"pre-vote\":false");
  }

  @Test
  void closingRemovesTheNetworkAndAllMembersInAnyState() {
    cluster.start();
    String network = cluster.network().getId();
    List<String> containers =
        cluster.members().stream().map(EtcdContainer::getContainerId).toList();
    cluster.member(0).pause();
    cluster.member(1).kill();

    cluster.close();

    assertRemoved(network);
    assertThat(engine.listContainersCmd().withShowAll(true).withIdFilter(containers).exec())
        .isEmpty();
  }

  @Test
  void reportsAMemberThatCannotStartAndRemovesTheOthers() {
    cluster.member(1).withFlags("--no-such-flag");
    String network = cluster.network().getId();

    assertThatThrownBy(cluster::start)
        .hasMessageStartingWith("etcd-1 ")
        .hasMessageContaining("flag provided but not defined: -no-such-flag");

    assertThat(cluster.members()).allMatch(member -> member.getContainerId() == null);
    assertRemoved(network);
  }

  private void assertRemoved(String network) {
    assertThatThrownBy(() -> engine.inspectNetworkCmd().withNetworkId(network).exec())
        .isInstanceOf(NotFoundException.class);
  }
}
