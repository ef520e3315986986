package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.cluster.maintenance.DefragmentEvent;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.Wiretap;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.OutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;

/** Tests maintenance calls for members that none of the client's endpoints leads to. */
@WithFaultRig
@Timeout(120) // far less than the calls' timeout, so that a call which does not fail soon is found
class AdvertisedMembersTest {
  @Parameter @AutoClose FaultRig rig;
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Test
  void reachesAllMembersWithMutualTlsAndAPasswordAndClosesItsConnections() {
    try (Certificates certificates = Certificates.create()) {
      var builder = rig.backend().cluster().members(3).tls(certificates).clientAuth().proxied();
      EtcdCluster cluster = rig.start(builder.flag("--bcrypt-cost=4"));
      var identity = certificates.client();
      Tls tls =
          Tls.builder()
              .trust(certificates.ca())
              .identity(identity.certificate(), identity.key())
              .build();
      List<MemberId> ids = cluster.members().stream().map(each -> MemberId.of(each.id())).toList();
      EtcdMember entry = rig.follower();
      Guarded.guard(cluster, tls);
      try (Etcd etcd =
          Etcd.builder()
              .endpoints(entry.endpoint())
              .tls(tls)
              .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
              .build()) {
        MaintenanceClient maintenance = etcd.maintenance();

        for (MemberId id : ids) {
          assertThat(maintenance.statusOfMember(id).header().memberId()).isEqualTo(id);
          assertThat(
                  maintenance.async().hashKvOfMember(id, Revision.NONE).join().header().memberId())
              .isEqualTo(id);
          maintenance.defragmentMember(id);
          if (rig.backend().isReal()) {
            var backup = maintenance.snapshotOfMember(id, OutputStream.nullOutputStream());
            assertThat(backup.mayBeOld()).isFalse();
          }
        }
        for (MemberId id : ids) {
          maintenance.moveLeader(id);
          await().until(() -> maintenance.statusOfMember(id).isLeader());
        }

        assertThat(etcd.connection().endpoints()).hasSize(1);
        for (EtcdMember other : rig.others(entry)) {
          await().until(() -> other.proxy().connections() == 0);
        }
        assertThat(log.text()).doesNotContain("WARN");
      }
    }
  }

  @Test
  void sendsNoPasswordToAnotherClusterOrAnotherMember() {
    EtcdCluster cluster =
        rig.start(rig.backend().cluster().members(3).proxied().flag("--bcrypt-cost=4"));
    List<MemberId> ids = cluster.members().stream().map(each -> MemberId.of(each.id())).toList();
    Guarded.guard(cluster);
    try (EtcdCluster foreign = rig.backend().cluster().start();
        Wiretap toForeign = Wiretap.before(port(foreign.member(0)));
        Wiretap toWrongMember = Wiretap.before(port(cluster.member(0)));
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.member(0).endpoint())
                .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
                .build()) {
      cluster.member(1).proxy().retarget("127.0.0.1", toForeign.port());
      cluster.member(2).proxy().retarget("127.0.0.1", toWrongMember.port());
      var maintenance = patient(etcd).async();

      var atForeign = maintenance.defragmentMember(ids.get(1));
      var atWrongMember = maintenance.defragmentMember(ids.get(2));
      var unknown = maintenance.statusOfMember(MemberId.of(0xabc));

      assertThat(failureOf(atForeign)).hasMessageContaining("belongs to another cluster");
      assertThat(failureOf(atWrongMember)).hasMessageContaining("another member, " + ids.get(0));
      assertThat(failureOf(unknown)).hasMessageContaining("it is not in the member list");
      for (Wiretap tap : List.of(toForeign, toWrongMember)) {
        assertThat(tap.sent()).isNotEmpty().doesNotContain(Guarded.ROOT_PASSWORD);
      }
    }
  }

  @Test
  void usesTheUrlMappingButNoUrlWithAnotherScheme() {
    try (Certificates certificates = Certificates.create()) {
      EtcdCluster cluster =
          rig.start(rig.backend().cluster().members(3).tls(certificates).proxied());
      EtcdMember target = cluster.member(1);
      MemberId id = MemberId.of(target.id());
      target.proxy().refuse();
      var mapped = new AtomicReference<Optional<String>>(Optional.empty());
      MemberSync sync =
          MemberSync.builder()
              .mapping(url -> url.equals(target.endpoint()) ? mapped.get() : Optional.of(url))
              .build();
      try (Wiretap plaintext = Wiretap.before(port(target));
          Etcd etcd =
              Etcd.builder()
                  .endpoints(cluster.member(0).endpoint())
                  .tls(Tls.builder().trust(certificates.ca()).build())
                  .followMembers(sync)
                  .build()) {
        await().until(() -> etcd.connection().endpoints().size() == 2);

        mapped.set(Optional.of("http://127.0.0.1:" + plaintext.port()));
        assertThat(failureOf(patient(etcd).async().statusOfMember(id)))
            .hasMessageContaining("the client uses only https URLs");
        assertThat(plaintext.sent()).isEmpty();

        mapped.set(Optional.of(target.directEndpoint()));
        assertThat(etcd.maintenance().statusOfMember(id).header().memberId()).isEqualTo(id);
      }
    }
  }

  @FullRun.Scenarios
  @Test
  void saysWhyTheAdvertisedUrlDoesNotWork() {
    rig.start(rig.backend().cluster().members(3).proxied());
    EtcdMember leader = rig.leader();
    List<EtcdMember> followers = rig.cluster().followers();
    MemberId leaderId = MemberId.of(leader.id());
    MemberId followerId = MemberId.of(followers.get(1).id());
    Etcd etcd = rig.connect(followers.get(0));
    leader.proxy().refuse();
    followers.get(1).proxy().blackhole();

    var refused = patient(etcd).async().defragmentMember(leaderId);
    var dropped = patient(etcd).async().defragmentMember(followerId);

    assertThat(failureOf(refused)).hasMessageContainingAll(leader.endpoint(), "refused");
    assertThat(failureOf(dropped)).hasMessageContaining("no response from the server");
    assertThatThrownBy(() -> etcd.maintenance().moveLeader(followerId))
        .hasMessageContainingAll("No endpoint leads to the leader", leader.endpoint());
  }

  @FullRun.Scenarios
  @Test
  void closingTheClientFailsACallAtAnAdvertisedUrl() {
    rig.start(rig.backend().cluster().members(3).proxied());
    EtcdMember target = rig.follower();
    MemberId id = MemberId.of(target.id());
    Etcd etcd = rig.connect(rig.leader());
    target.pause();
    long before = target.proxy().accepted();
    var call = patient(etcd).async().statusOfMember(id);
    await().until(() -> target.proxy().accepted() > before);

    etcd.close();

    assertThatThrownBy(call::join).hasMessageContaining("closed");
    target.resume();
    await().until(() -> target.proxy().connections() == 0);
  }

  @FullRun.Scenarios
  @Test
  void bypassesAnL7LoadBalancer() {
    rig.requireAmong(EtcdBackend.real());
    EtcdCluster cluster = rig.start();
    try (Nginx nginx = Nginx.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(nginx.endpoint()).build()) {
      MaintenanceClient maintenance = etcd.maintenance();
      OutputStream out = OutputStream.nullOutputStream();

      assertThat(maintenance.defragmentCluster()).hasSize(3);

      for (EtcdMember member : cluster.members()) {
        assertThat(member.metrics())
            .contains("etcd_disk_backend_defrag_duration_seconds_count 1\n");
        assertThat(maintenance.snapshotOfMember(MemberId.of(member.id()), out).mayBeOld())
            .isFalse();
      }
    }
  }

  @Test
  void defragmentsAtTheAdvertisedUrlRatherThanThroughAnotherAddress() {
    EtcdCluster cluster = rig.start(rig.backend().cluster().members(3).proxied());
    List<String> others = cluster.members().stream().map(EtcdMember::directEndpoint).toList();
    try (Etcd etcd = Etcd.builder().endpoints(others).build()) {
      FaultRig.awaitConnected(etcd);
      List<Integer> connections = new ArrayList<>();

      etcd.maintenance()
          .defragmentCluster(
              options ->
                  options.listener(
                      event -> {
                        if (event instanceof DefragmentEvent.Started turn) {
                          connections.add(
                              cluster.memberWithId(turn.id().value()).proxy().connections());
                        }
                      }));

      assertThat(connections).hasSize(3).allMatch(count -> count > 0);
      cluster.members().forEach(member -> member.proxy().refuse());
      assertThat(etcd.maintenance().defragmentCluster()).hasSize(3);
    }
  }

  @Test
  void concurrentCallsShareAConnectionAndAGracefulCloseWaitsForThem() {
    rig.start(rig.backend().cluster().members(3).proxied());
    EtcdMember target = rig.follower();
    MemberId id = MemberId.of(target.id());
    Etcd etcd = rig.connect(rig.leader());
    target.proxy().delay(ofMillis(100)); // so that the calls overlap
    long before = target.proxy().accepted();

    var calls = Stream.generate(() -> patient(etcd).async().statusOfMember(id)).limit(100).toList();

    assertThat(etcd.close(PATIENCE)).isTrue();
    assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(PATIENCE));
    assertThat(target.proxy().accepted() - before).isLessThan(20);
  }

  @FullRun.Scenarios
  @Test
  void waitsForItsOwnEndpointIfItCannotLogInAtTheAdvertisedUrl() {
    EtcdCluster cluster =
        rig.start(rig.backend().cluster().members(5).proxied().flag("--bcrypt-cost=4"));
    EtcdMember target = cluster.member(1);
    MemberId id = MemberId.of(target.id());
    Guarded.guard(cluster);
    try (TcpProxy own = TcpProxy.to("127.0.0.1", port(target));
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.member(0).endpoint(), "http://" + own.authority())
                .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
                .build()) {
      etcd.kv().put("a", "b");
      cluster.members().forEach(EtcdMember::awaitApplied);
      cluster.members().subList(2, 5).forEach(EtcdMember::kill);
      own.refuse();
      own.cut();
      await().until(() -> etcd.connection().endpoints().get(1).members().isEmpty());
      long before = target.proxy().accepted();

      var status = patient(etcd).async().statusOfMember(id);
      await().until(() -> target.proxy().accepted() > before);
      Sleep.of(ofSeconds(1));
      own.heal();

      assertThat(status).succeedsWithin(PATIENCE);
    }
  }

  @FullRun.Scenarios
  @Test
  void moveLeaderFindsTheSuccessorOfADeadLeader() {
    rig.start(rig.backend().cluster().members(5));
    EtcdMember leader = rig.leader();
    EtcdMember entry = rig.follower();
    MemberId id = MemberId.of(entry.id());
    Etcd etcd = rig.connect(entry);
    leader.kill();

    etcd.maintenance().with(call -> call.timeout(PATIENCE)).moveLeader(id);

    assertThat(rig.cluster().awaitLeader()).isEqualTo(entry);
  }

  @FullRun.Scenarios
  @Test
  void moveLeaderHasAnUnknownOutcomeIfTheLeaderHasNotAnswered() {
    rig.start();
    List<EtcdMember> followers = rig.cluster().followers();
    Etcd etcd = rig.connect(followers.get(0));
    EtcdMember target = followers.get(1);
    MemberId id = MemberId.of(target.id());
    target.pause(); // the leader accepts the request, and waits for the target

    assertThatThrownBy(
            () -> etcd.maintenance().with(call -> call.timeout(ofSeconds(5))).moveLeader(id))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  private static MaintenanceClient patient(Etcd etcd) {
    return etcd.maintenance().with(call -> call.timeout(ofMinutes(10)));
  }

  private static int port(EtcdMember member) {
    return URI.create(member.directEndpoint()).getPort();
  }

  private static EtcdException failureOf(CompletableFuture<?> call) {
    var failure =
        (EtcdException) catchThrowableOfType(RuntimeException.class, call::join).getCause();
    assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
    return failure;
  }
}
