package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on simulated time what a client adds to the load while its login takes long. */
class WaitingLoginTest {
  private static final LoginSetup LOGINS =
      new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true);

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(LOGINS));

  private final List<SimulatedMember> logins = cluster.recordLogins();

  private static Connection connect(SimulatedProcess process) {
    var builder = Connection.builder().user("shop", "password".toCharArray());
    builder.calls(call -> call.timeout(ofMinutes(2)));
    return process.connect(builder);
  }

  private CompletableFuture<?> read(SimulatedProcess process) {
    return KvClient.over(connect(process)).async().get("key");
  }

  private int probes() {
    return cluster.members().stream().mapToInt(member -> member.load().probes()).sum();
  }

  @Test
  void theLoginIsNotRetriedAndCausesFewProbesIfAllMembersAreSlow() {
    cluster.members().forEach(member -> member.lag(ofSeconds(6)));
    CompletableFuture<?> read = read(cluster.newProcess());
    cluster.advance(ofSeconds(1));
    int before = probes();

    cluster.advance(ofSeconds(4));

    assertThat(probes() - before).isLessThan(20);
    cluster.await(read);
    assertThat(logins).hasSize(1);
  }

  @Test
  void probesDuringALoginDoNotRepeatAStatusRequestThatNeedsTheToken() {
    List<Object> requests = new ArrayList<>();
    cluster.members().forEach(member -> member.load().setLoginWork(ofSeconds(5)));
    var unused = read(cluster.newProcess());
    cluster.advance(ofSeconds(1));
    cluster.members().forEach(member -> member.load().onRequest(requests::add));

    cluster.advance(ofSeconds(3));

    assertThat(requests).isNotEmpty().noneMatch(StatusRequest.class::isInstance);
  }

  @Test
  void probesOfBusyMembersDuringALoginAreRareAndIncludeNoQuorumProbe() {
    List<Object> requests = new ArrayList<>();
    for (SimulatedMember member : cluster.members()) {
      member.delayClients(ofMillis(300));
      member.load().setLoginWork(ofMinutes(1));
      member.load().onRequest(requests::add);
    }
    var unused = read(cluster.newProcess());

    cluster.advance(ofSeconds(55));

    assertThat(requests).hasSizeLessThan(40).noneMatch(RangeRequest.class::isInstance);
  }

  @Test
  void theLoginsOfAFleetDoNotAllGoToTheMemberThatAnswersFirst() {
    cluster.leader().delayClients(ofMillis(40));
    cluster.followers().forEach(member -> member.delayClients(ofMillis(60)));

    IntStream.range(0, 90)
        .mapToObj(i -> read(cluster.newProcess()))
        .toList()
        .forEach(cluster::await);

    assertThat(cluster.members())
        .allSatisfy(member -> assertThat(Collections.frequency(logins, member)).isBetween(15, 45));
  }

  @Test
  void aSlowLoginDelaysWatchFailoverFromABusyMemberByItsOwnDuration() {
    cluster.members().forEach(member -> member.load().setLoginWork(ofSeconds(8)));
    KvClient.over(connect(cluster.newProcess())).watch(KeyRange.prefix("config/"), batch -> {});
    SimulatedMember issuer = logins.get(0);
    issuer.delayClients(ofMillis(700));

    cluster.advance(ofSeconds(6));
    assertThat(issuer.watchedKeys()).isNotEmpty();

    cluster.advance(ofSeconds(6));
    assertThat(issuer.watchedKeys()).isEmpty();
  }

  @Test
  void afterTheLoginAStatusProbeIsASingleRequest() {
    cluster.await(read(cluster.newProcess()));
    cluster.advance(ofSeconds(5));
    List<Object> requests = new ArrayList<>();
    cluster.leader().load().onRequest(requests::add);

    cluster.advance(ofMinutes(1));

    assertThat(requests).singleElement().isInstanceOf(StatusRequest.class);
  }

  @Test
  void theLoginIsNotRetriedIfItsMemberIsSlowForAllRequests() {
    cluster.members().forEach(member -> member.load().setLoginWork(ofSeconds(5)));
    CompletableFuture<?> read = read(cluster.newProcess());
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    logins.get(0).delayClients(ofMillis(400));
    logins.get(0).delayPeers(ofSeconds(1));

    cluster.await(read);
    assertThat(logins).hasSize(1);
  }

  @Test
  void theLoginFailsOverFromAFrozenMemberOnceTheLoadBalancerOffersAnother() {
    SimulatedMember follower = cluster.followers().get(0);
    follower.load().setLoginWork(ofSeconds(1));
    SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
    process.front().offer(List.of(follower));
    CompletableFuture<?> read = read(process);
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    follower.freeze();
    process.front().offer(List.of(cluster.leader()));

    assertThat(cluster.time(() -> cluster.await(read))).isBetween(ofSeconds(3), ofSeconds(5));
  }

  @Test
  void theLoginIsNotRetriedEvenIfABusyClusterTakesAMinute() {
    cluster.members().forEach(member -> member.load().setLoginWork(ofMinutes(1)));

    cluster.await(read(cluster.newProcess()));

    assertThat(logins).hasSize(1);
  }

  @Test
  void aChangedPasswordFileEndsTheBackoffAfterARejectedLogin(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("password"), LoginSetup.WRONG_PASSWORD);
    var builder =
        Connection.builder().userFrom("shop", file).calls(call -> call.timeout(ofMinutes(2)));
    var read = KvClient.over(cluster.newProcess().connect(builder)).async().get("key");
    assertThat(cluster.runUntil("the pause is the longest", () -> logins.size() == 8))
        .isGreaterThan(ofSeconds(15));

    Files.writeString(file, "right");

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofMillis(600));
    assertThat(logins).hasSize(9);
  }

  @Test
  void theOldTokenStaysInUseAfterAMemberRestartIfNewLoginsAreRejected(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "right");
    KvClient kv =
        KvClient.over(cluster.newProcess().connect(Connection.builder().userFrom("shop", file)));
    kv.put("key", "value");
    cluster.advance(ofSeconds(5));
    Files.writeString(file, LoginSetup.WRONG_PASSWORD);

    SimulatedMember follower = cluster.followers().get(0);
    follower.kill();
    follower.heal();

    for (int second = 0; second < 100; second++) {
      cluster.advance(ofSeconds(1));
      assertThat(kv.get("key")).isPresent();
    }
    assertThat(logins).hasSizeBetween(2, 7);
  }

  @Test
  void aLoginThatIsLostWithTheLeaderIsRetriedBeforeEtcdsTimeout() {
    SimulatedProcess process = cluster.newProcess();
    SimulatedMember leader = cluster.leader();
    process.link(leader).block();
    cluster.members().forEach(member -> member.load().setLoginWork(ofMillis(80)));
    CompletableFuture<?> read = read(process);
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    leader.kill();

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofSeconds(5));
    assertThat(logins).hasSize(2);
  }

  @Test
  void aLoginQueuedAtABusyMemberIsNotRetriedAfterAnElection() {
    for (SimulatedMember member : cluster.members()) {
      member.delayClients(ofMillis(300));
      member.load().setLoginWork(ofSeconds(20));
    }
    CompletableFuture<?> read = read(cluster.newProcess());
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    cluster.consensus().elect(cluster.followers().get(0));

    cluster.await(read);
    assertThat(logins).hasSize(1);
  }

  @Test
  void theLoginIsNotRetriedDuringAThreeSecondFreezeIfTheOtherMembersAreBusy() {
    for (SimulatedMember member : cluster.members()) {
      member.delayClients(ofMillis(300));
      member.load().setLoginWork(ofSeconds(1));
      member.fixElectionTimeout(50);
    }
    CompletableFuture<?> read = read(cluster.newProcess());
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    logins.get(0).freeze();
    cluster.advance(ofSeconds(3));
    logins.get(0).heal();

    cluster.await(read);
    assertThat(logins).hasSize(1);
  }
}
