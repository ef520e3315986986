package dev.rondo.etcd.integration.oneaddress;

import static dev.rondo.etcd.integration.oneaddress.Fronts.awaitMembers;
import static dev.rondo.etcd.integration.oneaddress.Fronts.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.DnsName;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which members a client finds behind a DNS name, and what it does with them. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(180)
class MembersBehindANameTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Parameter EtcdBackend backend;

  @Test
  void eachMemberGetsOneConnectionAndTlsChecksTheName() {
    try (Certificates certificates = Certificates.forOneAddress();
        EtcdCluster cluster = backend.cluster().members(3).tls(certificates).start();
        DnsName name = DnsName.start(cluster);
        Etcd etcd =
            Fronts.builder(name).tls(Tls.builder().trust(certificates.ca()).build()).build()) {
      awaitMembers(etcd, cluster.members());

      assertThat(etcd.connection().endpoints()).hasSize(1);
      awaitOneConnectionEach(name, cluster);
      assertThat(etcd.kv().put("key", "").header().memberId().value())
          .isEqualTo(cluster.leader().id());
    }
  }

  @Test
  void overlappingConnectionAttemptsToASlowMemberLeaveOneConnection() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        DnsName name = DnsName.start(cluster)) {
      name.proxy(cluster.member(2)).delay(Duration.ofMillis(500));

      try (Etcd etcd = Fronts.builder(name).build()) {
        awaitMembers(etcd, cluster.members());

        awaitOneConnectionEach(name, cluster);
      }
    }
  }

  /**
   * A further try may be under way when the last member is found. It is closed once it has an
   * answer.
   */
  private static void awaitOneConnectionEach(DnsName name, EtcdCluster cluster) {
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.members())
                    .map(name::proxy)
                    .map(TcpProxy::connections)
                    .containsOnly(1));
  }

  @Test
  void keepsOneConnectionToAMemberWithTwoAddressesAndToleratesDeadAddresses() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        DnsName name = DnsName.start(cluster)) {
      EtcdMember first = cluster.member(0);
      URI target = URI.create(first.endpoint());
      try (TcpProxy second =
          name.proxy(first).onOtherAddress("127.0.0.9", target.getHost(), target.getPort())) {
        name.remove(cluster.member(2));
        name.addAddresses(List.of("127.0.0.9", "127.0.0.10", "127.0.0.11"));

        try (Etcd etcd = Fronts.builder(name).build()) {
          await().until(() -> second.accepted() > 0 && name.proxy(first).accepted() > 0);
          name.add(cluster.member(2));

          awaitMembers(etcd, cluster.members());
          await().until(() -> second.connections() + name.proxy(first).connections() == 1);
        }
      }
    }
  }

  @Test
  void aMemberOfAnotherClusterIsReportedOnceAndGetsNoWrite() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        EtcdCluster other = backend.cluster().start();
        DnsName name = DnsName.start(cluster)) {
      name.remove(cluster.member(2));
      EtcdMember stranger = other.member(0);
      try (Etcd etcd = Fronts.builder(name).allowNewCluster(true).build();
          Etcd check = Etcd.builder().endpoints(other.endpoints()).build()) {
        awaitMembers(etcd, cluster.members().subList(0, 2));

        name.add(stranger);
        await().until(() -> log.text().contains("is not used"));
        IntStream.range(0, 10).forEach(i -> etcd.kv().put("key", "value"));

        assertThat(log.text())
            .containsOnlyOnce("the client is connected to belong to a different cluster");
        assertThat(members(etcd)).hasSize(2);
        assertThat(check.kv().get("key")).isEmpty();
      }
    }
  }

  @Test
  void aClientThatFirstReachesALearnerFindsAVotingMember() {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd admin = Etcd.builder().endpoints(cluster.endpoints()).build();
        DnsName name = DnsName.start(cluster)) {
      EtcdMember voter = cluster.member(0);
      String peerUrl = cluster.newPeerUrl();
      admin.cluster().addLearner(URI.create(peerUrl));
      EtcdMember learner = cluster.join("learner", peerUrl);
      learner.awaitReady();
      name.add(learner);
      name.remove(voter);
      try (Etcd etcd = Fronts.builder(name).build()) {
        await().until(() -> Fronts.status(etcd).isLearner());

        name.add(voter);

        assertThat(etcd.kv().put("key", "").header().memberId().value()).isEqualTo(voter.id());
      }
    }
  }

  @Test
  void aUserWithARestrictedRoleFindsAllMembers() {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3));
        DnsName name = DnsName.start(guarded.cluster);
        Etcd etcd =
            Fronts.builder(name)
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD.toCharArray())
                .build()) {
      etcd.kv().put("a/key", "");

      awaitMembers(etcd, guarded.cluster.members());
    }
  }

  @Test
  void newCredentialsReplaceTheConnectionOfEachMember() {
    try (Certificates certificates = Certificates.forOneAddress();
        EtcdCluster cluster = backend.cluster().members(3).tls(certificates).start();
        DnsName name = DnsName.start(cluster);
        Etcd etcd =
            Fronts.builder(name).tls(Tls.builder().trust(certificates.ca()).build()).build()) {
      awaitMembers(etcd, cluster.members());

      etcd.connection().replaceTls(Tls.builder().trust(certificates.ca()).build());

      await()
          .until(
              () ->
                  cluster.members().stream()
                      .map(name::proxy)
                      .allMatch(proxy -> proxy.accepted() > 1 && proxy.connections() == 1));
      awaitMembers(etcd, cluster.members());
    }
  }

  @Test
  void maintenanceCallsCanTargetAMemberById(@TempDir Path folder) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        DnsName name = DnsName.start(cluster);
        Etcd etcd = Fronts.builder(name).build()) {
      MaintenanceClient maintenance = etcd.maintenance();

      for (EtcdMember member : cluster.members()) { // without waiting for the search
        MemberId id = MemberId.of(member.id());
        assertThat(maintenance.statusOfMember(id).header().memberId()).isEqualTo(id);
        assertThat(maintenance.hashKvOfMember(id, Revision.NONE).header().memberId()).isEqualTo(id);
        maintenance.defragmentMember(id);
        if (backend.isReal()) {
          Path file = folder.resolve(member.name());
          maintenance.snapshotOfMember(id, file);
          assertThat(file).isNotEmptyFile();
        }
      }

      var hasty = maintenance.with(call -> call.timeout(Duration.ofMillis(200)));
      var failure =
          catchThrowableOfType(
              EtcdException.class, () -> hasty.defragmentMember(MemberId.of(0xabc)));
      assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
      assertThat(failure).hasMessageContaining("could not reach member abc");
      assertThatThrownBy(() -> maintenance.statusOfMember(MemberId.of(0)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
