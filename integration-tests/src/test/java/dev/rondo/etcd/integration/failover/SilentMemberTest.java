package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests members that keep their connections open but do not respond, while readers and writers are
 * active.
 */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(300)
@Measured
class SilentMemberTest {
  /** The default threshold and probe timeout of the liveness check, plus a margin. */
  private static final Duration GAP = Duration.ofMillis(100 + 500 + 250);

  /** How long a reader may wait until the endpoint of its call is suspect, plus a margin. */
  private static final Duration READERS_GAP = Duration.ofMillis(100 + 100 + 350);

  private static final int CALLERS = 16;
  private static final Duration QUIET = Lengths.of(Duration.ofSeconds(2), Duration.ofSeconds(4));

  enum MemberTransport {
    PLAINTEXT,
    TLS
  }

  enum SilenceKind {
    FROZEN(Duration.ofSeconds(4), Duration.ofSeconds(20)),
    BLACK_HOLED(Duration.ofSeconds(4), Duration.ofSeconds(25));

    private final Duration length;

    SilenceKind(Duration brief, Duration full) {
      this.length = Lengths.of(brief, full);
    }

    void begin(EtcdMember member) {
      switch (this) {
        case FROZEN -> member.pause();
        case BLACK_HOLED -> member.proxy().blackhole();
      }
    }

    void end(EtcdMember member) {
      switch (this) {
        case FROZEN -> member.resume();
        case BLACK_HOLED -> member.proxy().heal();
      }
    }
  }

  @Parameter EtcdBackend backend;

  private final Certificates certificates = Certificates.create();
  private @Nullable EtcdCluster cluster;
  private @Nullable Connection connection;
  private @Nullable BackgroundLoad load;

  @AfterEach
  void stop() {
    if (load != null) {
      load.close();
    }
    if (connection != null) {
      connection.close();
    }
    if (cluster != null) {
      cluster.close();
    }
    certificates.close();
  }

  private EtcdCluster start(
      EtcdClusterBuilder builder, MemberTransport memberTransport, PickPolicy policy) {
    builder.members(3);
    if (memberTransport == MemberTransport.TLS) {
      builder.tls(certificates);
    }
    EtcdCluster started = builder.start();
    cluster = started;
    ConnectionBuilder<Connection> settings =
        Connection.builder().endpoints(started.endpoints()).policy(policy);
    if (memberTransport == MemberTransport.TLS) {
      settings.tls(Tls.builder().trust(certificates.ca()).build());
    }
    Connection made = settings.build();
    connection = made;
    await().until(() -> AllConnected.of(made));
    return started;
  }

  /** Starts the load, and waits until it has warmed up. */
  private BackgroundLoad startLoad(String prefix) {
    BackgroundLoad started =
        BackgroundLoad.start(KvClient.over(connection), prefix, CALLERS, CALLERS);
    load = started;
    await().until(() -> started.successes() > 1_000); // everything is compiled and connected
    return started;
  }

  /** Prints how long the election took, which tells a slow cluster from a fault of the client. */
  private long awaitElection(EtcdCluster members, EtcdMember oldLeader, long fault) {
    members.awaitLeaderOtherThan(oldLeader);
    long elected = System.nanoTime();
    System.out.printf(
        "[figure] %s: a new leader after %d ms%n",
        backend, Duration.ofNanos(elected - fault).toMillis());
    return elected;
  }

  private static long after(Duration time) {
    Sleep.of(time);
    return System.nanoTime();
  }

  /**
   * Checks that no read failed, that no reader had a long gap between {@code from} and {@code to},
   * and that writes of unknown outcome began before the client could detect the fault.
   */
  private void assertBearable(
      String what,
      List<BackgroundLoad.LoadCall> loadCalls,
      long start,
      long fault,
      long from,
      long to) {
    String name = backend + ", " + what;
    List<BackgroundLoad.LoadCall> unknown = BackgroundLoad.unknownWrites(loadCalls);
    BackgroundLoad.assertNoReadFailed(loadCalls);
    Timed.check(
        () -> assertThat(BackgroundLoad.longest(loadCalls)).isLessThan(Duration.ofSeconds(9)));
    new Figure(name + ": longest gap of a reader", GAP)
        .check(BackgroundLoad.longestGapOfAnyCaller(loadCalls, true, from, to));
    new Figure(name + ": last unknown write began", GAP)
        .check(BackgroundLoad.lastStartAfter(from, unknown));
    System.out.printf(
        "[figure] %s: longest gap of a writer %d ms, %d of %d writes unknown, %.0f calls/s before,"
            + " %.0f after%n",
        name,
        BackgroundLoad.longestGapOfAnyCaller(loadCalls, false, from, to).toMillis(),
        unknown.size(),
        loadCalls.stream().filter(call -> !call.isRead()).count(),
        BackgroundLoad.rate(loadCalls, start, fault),
        BackgroundLoad.rate(loadCalls, from + 2 * GAP.toNanos(), to));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("silences")
  void aFollowerIsSilent(SilenceKind silenceKind, MemberTransport memberTransport) {
    EtcdCluster members =
        start(backend.cluster().proxied(), memberTransport, PickPolicy.ROUND_ROBIN);
    EtcdMember follower = members.followers().get(0);
    BackgroundLoad callers = startLoad("follower/");
    long start = System.nanoTime();
    long fault = after(QUIET);

    silenceKind.begin(follower);
    long end = after(silenceKind.length);
    silenceKind.end(follower);
    long healed = System.nanoTime();
    // A member that was frozen for long must reconnect to its peers, which may take many seconds.
    await().pollInterval(Duration.ofMillis(10)).until(follower::isServing);
    long ready = System.nanoTime();
    await().until(() -> hasServed(callers, follower, healed));
    long sound = System.nanoTime();
    long over = after(QUIET);
    List<BackgroundLoad.LoadCall> loadCalls = callers.stop();

    String what = "follower " + silenceKind + ", " + memberTransport;
    // the lower rate of before and after the fault, because other load on this machine may change
    double usual =
        Math.min(
            BackgroundLoad.rate(loadCalls, start, fault),
            BackgroundLoad.rate(loadCalls, sound, over));
    Timed.check(
        () ->
            assertThat(BackgroundLoad.rate(loadCalls, fault + 2 * GAP.toNanos(), end))
                .as("calls per second after the fault was detected")
                .isGreaterThan(0.6 * usual));
    List<BackgroundLoad.LoadCall> during =
        loadCalls.stream().filter(loadCall -> loadCall.start() < end).toList();
    assertThat(BackgroundLoad.unknownWrites(during))
        .hasSizeLessThanOrEqualTo(CALLERS)
        .allSatisfy(call -> assertThat(call.failure().endpoint()).contains(follower.endpoint()));
    assertToldByTheMember(loadCalls.stream().filter(call -> call.start() >= end).toList());
    new Figure(backend + ", " + what + ": longest call", GAP).check(BackgroundLoad.longest(during));
    assertBearable(what, during, start, fault, fault, end);
    new Figure(backend + ", " + what + ": longest gap of a reader", READERS_GAP)
        .check(BackgroundLoad.longestGapOfAnyCaller(during, true, fault, end));
    BackgroundLoad.assertNoReadFailed(loadCalls);
    load.assertAppliedAtMostOnce(loadCalls);
    Duration recovery = Duration.ofNanos(ready - healed);
    Duration served = firstServedBy(loadCalls, follower, healed);
    String again =
        "%s, %s: used again after the member was ready (%d ms after the fault)"
            .formatted(backend, what, recovery.toMillis());
    new Figure(again, Duration.ofMillis(1_500)).check(served.minus(recovery));
  }

  /**
   * An etcd that was frozen for long has lost its connection to the leader. For a short time it
   * accepts writes that it cannot forward. It reports their unknown outcome itself, after its own
   * timeout of seven seconds. If its return causes an election, the client reports it earlier.
   */
  private static void assertToldByTheMember(List<BackgroundLoad.LoadCall> afterwards) {
    assertThat(BackgroundLoad.unknownWrites(afterwards))
        .filteredOn(call -> !call.failure().reason().contains("lost on its way to the leader"))
        .allSatisfy(
            loadCall ->
                assertThat(loadCall.failure().code())
                    .isIn(Code.TIMEOUT, Code.TIMEOUT_DUE_TO_CONNECTION_LOST));
  }

  static List<Arguments> silences() {
    List<Arguments> brief =
        List.of(
            Arguments.of(SilenceKind.FROZEN, MemberTransport.TLS),
            Arguments.of(SilenceKind.BLACK_HOLED, MemberTransport.PLAINTEXT));
    List<Arguments> others =
        List.of(
            Arguments.of(SilenceKind.FROZEN, MemberTransport.PLAINTEXT),
            Arguments.of(SilenceKind.BLACK_HOLED, MemberTransport.TLS));
    return Lengths.areFull() ? Stream.of(brief, others).flatMap(List::stream).toList() : brief;
  }

  enum LeaderFault {
    FROZEN,
    ISOLATED,
    KILLED;

    void begin(EtcdMember leader) {
      switch (this) {
        case FROZEN -> leader.pause();
        case ISOLATED -> leader.isolate();
        case KILLED -> leader.kill();
      }
    }

    void end(EtcdMember leader) {
      switch (this) {
        case FROZEN -> leader.resume();
        case ISOLATED -> leader.heal();
        case KILLED -> leader.restart();
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(
      value = LeaderFault.class,
      names = {"FROZEN", "ISOLATED"})
  void theLeaderIsSilent(LeaderFault kind) {
    EtcdCluster members =
        start(backend.cluster().partitionable(), MemberTransport.PLAINTEXT, PickPolicy.ROUND_ROBIN);
    EtcdMember leader = members.leader();
    BackgroundLoad callers = startLoad("leader/");
    long start = System.nanoTime();
    long fault = after(QUIET);

    kind.begin(leader);
    long elected = awaitElection(members, leader, fault);
    long end = after(Lengths.of(Duration.ofSeconds(4), Duration.ofSeconds(20)));
    kind.end(leader);
    List<BackgroundLoad.LoadCall> loadCalls = callers.stop();

    assertBearable("leader " + kind, loadCalls, start, fault, elected, end);
    load.assertAppliedAtMostOnce(loadCalls);
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(LeaderFault.class)
  void theLeaderIsLostWithLeaderFirst(LeaderFault kind) {
    EtcdCluster members =
        start(
            backend.cluster().partitionable(), MemberTransport.PLAINTEXT, PickPolicy.LEADER_FIRST);
    EtcdMember leader = members.leader();
    await().until(() -> connection.endpoints().stream().anyMatch(status -> status.isLeader()));
    BackgroundLoad callers = startLoad("first/");
    long start = System.nanoTime();
    long fault = after(QUIET);

    kind.begin(leader);
    long elected = awaitElection(members, leader, fault);
    // in a long run, longer than etcd's own timeout
    long end = after(Lengths.of(Duration.ofSeconds(3), Duration.ofSeconds(9)));
    kind.end(leader);
    List<BackgroundLoad.LoadCall> loadCalls = callers.stop();

    assertBearable("leader " + kind + ", leader first", loadCalls, start, fault, elected, end);
    load.assertAppliedAtMostOnce(loadCalls);
    if (kind == LeaderFault.ISOLATED) {
      // the isolated leader responds to its writes itself, after its own timeout of seven seconds
      return;
    }
    Duration longest =
        loadCalls.stream()
            .filter(loadCall -> !loadCall.isRead() && loadCall.end() > fault)
            .map(BackgroundLoad.LoadCall::took)
            .max(Duration::compareTo)
            .orElseThrow();
    Duration election = Duration.ofNanos(elected - fault);
    new Figure(
            backend
                + ", leader "
                + kind
                + ", leader first: longest write beyond the election of "
                + election.toMillis()
                + " ms",
            Duration.ofSeconds(1))
        .check(longest.minus(election));
  }

  private static boolean hasServed(BackgroundLoad load, EtcdMember member, long from) {
    long id = member.id();
    return load.calls().stream()
        .anyMatch(
            loadCall ->
                loadCall.hasSucceeded()
                    && loadCall.end() > from
                    && loadCall.member().value() == id);
  }

  private static Duration firstServedBy(
      List<BackgroundLoad.LoadCall> loadCalls, EtcdMember member, long from) {
    long id = member.id();
    return Duration.ofNanos(
        loadCalls.stream()
                .filter(
                    loadCall ->
                        loadCall.hasSucceeded()
                            && loadCall.end() > from
                            && loadCall.member().value() == id)
                .mapToLong(BackgroundLoad.LoadCall::end)
                .min()
                .orElseThrow()
            - from);
  }
}
