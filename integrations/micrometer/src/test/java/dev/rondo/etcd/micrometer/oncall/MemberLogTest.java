package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what the log and {@code Connection.members()} say about faults. */
@Slow
class MemberLogTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedMember follower = cluster.followers().get(0);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Connection connect(Addressing addressing) {
    SimulatedProcess process = cluster.newProcess(addressing);
    process.front().goRound();
    Connection connection = cluster.connect(process, Connection.builder());
    cluster.advance(ofSeconds(5));
    return connection;
  }

  private List<String> lines() {
    return log.text()
        .lines()
        .map(line -> line.replaceFirst(".*?(WARN|INFO) \\S+ -", "$1"))
        .toList();
  }

  private String who() {
    return "member " + MemberId.of(follower.id()) + " at " + follower.endpoint();
  }

  private void read(Connection connection, Duration time) {
    Duration end = cluster.now().plus(time);
    while (cluster.now().compareTo(end) < 0) {
      var unused = KvClient.over(connection).async().get("key");
      cluster.advance(ofMillis(50));
    }
  }

  private void restart(SimulatedMember member, Duration down, Duration up) {
    member.kill();
    cluster.advance(down);
    member.heal();
    cluster.advance(up);
  }

  @ParameterizedTest
  @EnumSource(names = {"ENDPOINTS", "NAME", "CONNECTIONS"})
  void warnsOnceAfterAMemberIsDownForThreeSecondsAndLogsItsRecovery(Addressing addressing) {
    Connection connection = connect(addressing);

    follower.kill();

    assertThat(cluster.runUntil("a line", () -> !lines().isEmpty()))
        .isBetween(ofMillis(2_500), ofMillis(3_100));
    cluster.advance(ofMinutes(30));
    assertThat(connection.members())
        .filteredOn(member -> member.verdict() == MemberVerdict.NOT_CONNECTED)
        .extracting(KnownMember::address)
        .containsExactly(follower.endpoint());

    follower.heal();
    cluster.advance(ofMinutes(5));

    assertThat(lines()).hasSize(2);
    assertThat(lines().get(0))
        .startsWith("WARN member ")
        .contains(follower.endpoint() + " is NOT_CONNECTED: ", "Calls go to other members");
    assertThat(lines().get(1))
        .startsWith("INFO member ")
        .endsWith(follower.endpoint() + " is back");
  }

  @ParameterizedTest
  @EnumSource(names = {"ENDPOINTS", "NAME", "CONNECTIONS"})
  void reportsAMemberThatIsDownFromTheStartByItsAddress(Addressing addressing) {
    follower.kill();
    try (Connection connection = cluster.newProcess(addressing).connect(Connection.builder())) {
      cluster.advance(ofMinutes(10));
      follower.heal();
      cluster.advance(ofMinutes(30));

      assertThat(lines())
          .filteredOn(
              line -> line.contains("member ")) // the first connection may fail, which is an outage
          .hasSize(2)
          .allMatch(line -> line.contains(follower.endpoint()))
          .last()
          .asString()
          .endsWith("is back");
      assertThat(connection.members())
          .hasSize(3)
          .allMatch(member -> member.verdict() == MemberVerdict.HEALTHY);
    }
  }

  @Test
  void anElectionAndAQuickRestartAreNotLogged() {
    Connection connection = connect(Addressing.ENDPOINTS);
    SimulatedMember leader = cluster.leader();

    leader.kill();
    read(connection, ofSeconds(1));
    leader.heal();
    read(connection, ofSeconds(30));

    assertThat(lines()).isEmpty();
  }

  @Test
  void aBriefStallBeforeTheClientGoesIdleIsNotLogged() {
    Connection connection = connect(Addressing.ENDPOINTS);
    follower.isolate();
    read(connection, ofMillis(600));
    assertThat(connection.endpoints()).anyMatch(status -> status.verdict() == MemberVerdict.BEHIND);

    follower.heal();
    cluster.advance(ofMinutes(1));

    assertThat(lines()).isEmpty();
  }

  @Test
  void warnsOnceAboutAMemberThatStallsForTwoSecondsOutOfFour() {
    Connection connection = connect(Addressing.ENDPOINTS);

    for (int i = 0; i < 30; i++) {
      follower.freeze();
      read(connection, ofSeconds(2));
      follower.heal();
      read(connection, ofSeconds(2));
    }

    assertThat(lines()).singleElement().asString().startsWith("WARN " + who());
  }

  @Test
  void logsASummaryOfACrashLoopEveryFiveMinutesAndThenTheRecovery() {
    connect(Addressing.ENDPOINTS);

    IntStream.range(0, 120).forEach(i -> restart(follower, ofSeconds(5), ofSeconds(10)));

    assertThat(lines())
        .hasSize(10)
        .last()
        .asString()
        .containsPattern("Faults since it was last logged \\d+ s ago: 20");

    restart(follower, ofMinutes(1), ofMinutes(1));

    assertThat(lines()).hasSize(12).endsWith("INFO " + who() + " is back");
  }

  @Test
  void logsAChangedVerdictIfItPersists() {
    Connection connection = connect(Addressing.ENDPOINTS);
    follower.isolate();
    read(connection, ofSeconds(10));

    follower.kill();
    read(connection, ofSeconds(40));

    assertThat(lines())
        .hasSize(2)
        .last()
        .asString()
        .startsWith("WARN " + who() + " is NOT_CONNECTED");
  }

  @ParameterizedTest
  @EnumSource
  void aFullOutageLogsTwoLinesAndBlamesNoMember(Addressing addressing) {
    Connection connection = connect(addressing);

    cluster.members().forEach(SimulatedMember::freeze);
    read(connection, ofSeconds(40));
    cluster.members().forEach(SimulatedMember::heal);
    read(connection, ofSeconds(40));

    assertThat(lines()).hasSize(2).allMatch(line -> line.contains("endpoint can be reached"));
  }

  @Test
  void warnsAboutAMemberThatStaysDownAfterAnOutage() {
    connect(Addressing.ENDPOINTS);
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofSeconds(20));

    cluster.members().stream().filter(member -> member != follower).forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(20));

    assertThat(lines()).hasSize(3).last().asString().startsWith("WARN " + who());
  }

  @Test
  void doesNotWarnAboutMembersNotYetReachedThroughARandomLoadBalancer() {
    List<Connection> fleet =
        Stream.generate(
                () -> cluster.newProcess(Addressing.CONNECTIONS).connect(Connection.builder()))
            .limit(100)
            .toList();

    cluster.advance(ofMinutes(3));
    fleet.forEach(Connection::close);

    assertThat(lines()).isEmpty();
  }

  @Test
  void listsNoMissingMemberIfAStickyLoadBalancerSwitchesToAnotherMember() {
    SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
    process.front().offer(List.of(follower));
    try (Connection connection = process.connect(Connection.builder())) {
      cluster.advance(ofMinutes(1));

      process.front().offer(List.of(cluster.leader()));
      restart(follower, ofSeconds(10), ofMinutes(30));

      assertThat(connection.members())
          .extracting(KnownMember::verdict)
          .containsExactly(MemberVerdict.HEALTHY);
    }
  }

  @Test
  void warnsOnceIfWatchesRepeatedlyBecomeStale() {
    KvClient kv = KvClient.over(connect(Addressing.ENDPOINTS));
    KeyCache cache = kv.cache(KeyRange.all());

    for (int i = 0; i < 5; i++) {
      cluster.members().forEach(member -> member.lag(ofSeconds(10)));
      var unused = kv.async().put("key", "value");
      cluster.runUntil("the cache is stale", () -> cache.state() == CacheState.STALE);
      cluster.members().forEach(SimulatedMember::heal);
      cluster.advance(ofSeconds(15));
    }

    assertThat(log.text()).containsOnlyOnce("watches and caches may be out of date");
  }

  @Test
  void lostMembersStayListedIfTheLoadBalancerRoutesAllReconnectsToTheThird() {
    SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
    process.front().goRound();
    Connection connection = cluster.connect(process, Connection.builder());
    cluster.advance(ofSeconds(5));

    process.front().offer(List.of(cluster.leader()));
    cluster.followers().forEach(member -> restart(member, ofSeconds(5), ofSeconds(25)));

    assertThat(connection.members()).hasSize(3);
    assertThat(lines()).hasSize(2).allMatch(line -> line.contains("NOT_CONNECTED"));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 30, 600})
  void anIsolatedMemberIsNotLoggedAsRecoveredBetweenInfrequentCalls(int secondsBetweenCalls) {
    KvClient kv = KvClient.over(connect(Addressing.ENDPOINTS));

    follower.isolate();
    for (int second = 0; second < 600; second += secondsBetweenCalls) {
      cluster.advance(ofSeconds(secondsBetweenCalls));
      kv.get("key");
    }

    assertThat(lines())
        .singleElement()
        .asString()
        .startsWith("WARN " + who())
        .contains("it sees no leader");

    follower.heal();
    cluster.advance(ofSeconds(70));

    assertThat(lines()).hasSize(2).endsWith("INFO " + who() + " is back");
  }

  @Test
  void membersThatAreNotYetFoundAfterAnOutageAreNotBlamed() {
    SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
    process.front().goRound();
    cluster.connect(process, Connection.builder());
    cluster.advance(ofSeconds(5));
    process.front().offer(cluster.followers());

    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofSeconds(6));
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(20));

    assertThat(lines()).hasSize(2).allMatch(line -> line.contains("endpoint can be reached"));
  }

  @Test
  void warnsAfterSomeMinutesAboutAMemberThatTheLoadBalancerNeverRoutesTo() {
    SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
    process.front().offer(cluster.members().stream().filter(member -> member != follower).toList());
    cluster.connect(process, Connection.builder());

    cluster.advance(ofMinutes(7));

    assertThat(lines())
        .singleElement()
        .asString()
        .contains(follower.endpoint() + " is NOT_CONNECTED");
  }

  @Test
  void aRemovedMemberIsNoLongerListed() {
    Connection connection = connect(Addressing.NAME);

    follower.remove();
    cluster.advance(ofSeconds(70));

    assertThat(connection.members()).hasSize(2);
    assertThat(lines())
        .hasSize(2)
        .last()
        .asString()
        .contains(follower.endpoint() + " is no longer monitored");
  }

  @Test
  void logsAClientProcessPauseAndBlamesNoMember() {
    SimulatedProcess process = cluster.newProcess();
    KvClient.over(cluster.connect(process, Connection.builder())).cache(KeyRange.all());

    process.pause();
    cluster.advance(ofSeconds(20));
    process.resume();
    cluster.advance(ofSeconds(20));

    assertThat(lines())
        .singleElement()
        .asString()
        .startsWith("WARN this process has not run for at least 19 s");
  }
}
