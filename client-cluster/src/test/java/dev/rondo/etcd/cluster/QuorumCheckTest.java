package dev.rondo.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests on simulated time what {@code checkQuorum} reports, and how long it takes. */
class QuorumCheckTest {
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final Connection connection = cluster.connect();
  private final ClusterClient client = ClusterClient.over(connection);

  static List<Named<Consumer<SimulatedMember>>> faults() {
    return List.of(
        Named.of("killed", SimulatedMember::kill),
        Named.of("frozen", SimulatedMember::freeze),
        Named.of("isolated", SimulatedMember::isolate));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aLostMajorityIsReportedAtTheTimeoutUntilItIsBack(Consumer<SimulatedMember> fault) {
    List<SimulatedMember> majority = cluster.followers();
    assertThat(timeToConfirm()).isLessThan(Duration.ofMillis(20));

    majority.forEach(fault);
    for (int check = 0; check < 5; check++) {
      Duration took =
          cluster.time(() -> assertThat(client.checkQuorum(TIMEOUT).hasQuorum()).isFalse());
      assertThat(took).isBetween(TIMEOUT.minusMillis(400), TIMEOUT);
    }

    majority.forEach(SimulatedMember::heal);
    cluster.leader();
    assertThat(timeToConfirm()).isLessThan(Duration.ofMillis(300));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aLostFollowerDelaysACheckByAQuarterOfASecond(Consumer<SimulatedMember> fault) {
    fault.accept(cluster.followers().get(0));

    for (int check = 0; check < 30; check++) {
      assertThat(timeToConfirm()).isLessThan(Duration.ofMillis(270));
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aLostLeaderDelaysACheckUntilTheElectionIsOver(Consumer<SimulatedMember> fault) {
    SimulatedMember old = cluster.leader();

    fault.accept(old);
    CompletableFuture<QuorumStatus> check = client.async().checkQuorum(Duration.ofSeconds(3));
    cluster.runUntil(
        "another member leads",
        () -> cluster.consensus().leader().filter(leader -> !leader.equals(old)).isPresent());

    assertThat(check).isNotDone();
    cluster.advance(Duration.ofMillis(270));
    assertThat(check).isCompletedWithValueMatching(QuorumStatus::hasQuorum);
  }

  @Test
  void permissionDeniedFromEtcdConfirmsTheQuorum() {
    denyReads("etcdserver: permission denied");

    assertThat(client.checkQuorum(TIMEOUT).failure()).isEmpty();
  }

  @Test
  void permissionDeniedFromAProxyFailsTheCheck() {
    denyReads("RBAC: access denied");

    assertThat(client.checkQuorum(TIMEOUT).failure().map(EtcdException::code))
        .contains(Code.PERMISSION_DENIED);
  }

  @Test
  void aClosedClientHasNoQuorum() {
    connection.close();

    assertThat(client.checkQuorum(TIMEOUT).failure().orElseThrow())
        .hasMessageContainingAll("check quorum", "closed");
  }

  @Test
  void aTimeoutOfZeroIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.checkQuorum(Duration.ZERO))
        .withMessageContainingAll("timeout must be", "but was 0 s");
  }

  private void denyReads(String text) {
    Status denied = Status.PERMISSION_DENIED.withDescription(text);
    cluster.members().forEach(member -> member.failReadsAfter(Duration.ofMillis(1), denied));
  }

  private Duration timeToConfirm() {
    return cluster.time(() -> assertThat(client.checkQuorum(TIMEOUT).failure()).isEmpty());
  }
}
