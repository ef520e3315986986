package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.failover.FaultMeasure.ELECTION;
import static dev.rondo.etcd.integration.failover.FaultMeasure.GAP_OF_ALL_READERS;
import static dev.rondo.etcd.integration.failover.FaultMeasure.GAP_OF_A_READER;
import static dev.rondo.etcd.integration.failover.FaultMeasure.LAST_UNKNOWN_WRITE;
import static dev.rondo.etcd.integration.failover.FaultMeasure.LONGEST_CALL;
import static dev.rondo.etcd.integration.failover.FaultMeasure.LONGEST_UNKNOWN_WRITE;
import static dev.rondo.etcd.integration.failover.FaultMeasure.LONGEST_WRITE;
import static dev.rondo.etcd.integration.failover.FaultMeasure.READS_BACK;
import static dev.rondo.etcd.integration.failover.FaultMeasure.USED_AGAIN;
import static dev.rondo.etcd.integration.failover.FaultMeasure.WRITE_BEYOND_ELECTION;
import static dev.rondo.etcd.integration.rig.ClusterTrait.LEARNER;
import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.integration.rig.ClusterTrait.TLS;
import static dev.rondo.etcd.testing.fault.Fault.CUT_OFF;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.Fault.STOPPED;
import static dev.rondo.etcd.testing.fault.MemberRole.FOLLOWER;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.CallerMix;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.EtcdGateway;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.HaproxyOptions;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.run.Smoke;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The table of what a client under load does when one member fails, and comes back.
 *
 * <p>In each row, all callers go on while the fault lasts. No read fails. A write succeeds or ends
 * as unknown, and an exactly-once write succeeds. None is lost or applied twice. Readers that have
 * the endpoint of the member use it again. Behind one address, watches, leases and locks go on too.
 * {@link FaultRun} checks that.
 *
 * <p>Rows with the same traits stand together, because they then share a cluster.
 */
@WithFaultRig
@Measured
@Timeout(300)
class MemberFaultTest {
  private static final CallerMix FEW = CallerMix.of(2, 4);
  private static final CallerMix SOME = CallerMix.of(8, 8);
  private static final CallerMix MANY = CallerMix.of(16, 16);
  private static final CallerMix NO_PAUSES = new CallerMix(0, 8, 5, Duration.ZERO, false);
  private static final CallerMix STEADY_2_KB = new CallerMix(0, 1, 2_000, ofMillis(20), true);
  private static final CallerMix READER_AND_2_KB = new CallerMix(1, 1, 2_000, ofMillis(20), true);
  private static final CallerMix MANY_20_KB = new CallerMix(0, 16, 20_000, ofMillis(200), false);

  /** The default threshold and probe timeout of the liveness check, plus a margin. */
  private static final int DETECTION = 100 + 500 + 250;

  /** How much longer a write that was already sent waits, for TCP's retransmissions. */
  private static final int RETRANSMISSIONS = 1_000;

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  static Stream<FaultRow> inEachBuild() {
    return Stream.of(
        new FaultRow(LEADER, KILLED, SOME)
            .timeout(60) // so that calls end only by a response of the cluster
            .goal(READS_BACK, 500)
            .goal(LAST_UNKNOWN_WRITE, 50)
            .goal(LONGEST_UNKNOWN_WRITE, 2_500),
        largeValues(STEADY_2_KB));
  }

  static Stream<FaultRow> inTheGate() {
    return Stream.of(
        new FaultRow(FOLLOWER, KILLED, SOME)
            .lasting(seconds(1, 15))
            .goal(GAP_OF_ALL_READERS, 250)
            .goal(LAST_UNKNOWN_WRITE, 250)
            .goal(USED_AGAIN, 500),
        oneAddress(ISOLATED, "a name", DnsName::start),
        oneAddress(ISOLATED, "HAProxy", all -> Haproxy.start(all, HaproxyOptions::roundRobin)),
        oneAddress(FROZEN, "nginx", Nginx::start));
  }

  static List<FaultRow> inTheScenarios() {
    List<FaultRow> rows = new ArrayList<>();
    rows.add(new FaultRow(LEADER, KILLED, NO_PAUSES).timeout(60).goal(ELECTION, 3_000));
    rows.add(largeValues(READER_AND_2_KB));
    rows.add(largeValues(MANY_20_KB).timeout(6));
    for (PickPolicy policy : PickPolicy.values()) {
      rows.add(forwardedInVain(policy, 2));
      rows.add(forwardedInVain(policy, 1).throughOneFollower());
    }

    rows.add(oneAddress(ISOLATED, "nginx", Nginx::start));
    rows.add(oneAddress(FROZEN, "the gateway", EtcdGateway::start));
    rows.add(lostLeader(FROZEN, PickPolicy.ROUND_ROBIN, seconds(4, 20)));
    rows.add(lostLeader(ISOLATED, PickPolicy.ROUND_ROBIN, seconds(4, 20)));
    // The full length exceeds etcd's own timeout of 7 s, after which an isolated leader responds.
    rows.add(lostLeader(ISOLATED, PickPolicy.LEADER_FIRST, seconds(3, 9)));
    for (Fault fault : List.of(FROZEN, KILLED)) {
      rows.add(
          lostLeader(fault, PickPolicy.LEADER_FIRST, seconds(3, 9))
              .goal(WRITE_BEYOND_ELECTION, 1_000));
    }

    rows.add(silentFollower(CUT_OFF, seconds(4, 25)).on(PROXIED));
    if (Lengths.areFull()) {
      rows.add(silentFollower(FROZEN, seconds(4, 20)).on(PROXIED));
      rows.add(silentFollower(CUT_OFF, seconds(4, 25)).on(PROXIED, TLS));
    }
    rows.add(silentFollower(FROZEN, seconds(4, 20)).on(PROXIED, TLS));

    rows.add(restartedLeaders(16));
    rows.add(restartedLeaders(8).exactlyOnce());
    // Since etcd 3.6, a learner refuses reads with a status other than that of "no leader".
    rows.add(
        new FaultRow(LEADER, KILLED, FEW)
            .on(LEARNER)
            .check(FaultRun::onlyWritesInFlightAreUnknown));
    return rows;
  }

  /** The values that wait at a frozen leader must not delay the failover. */
  private static FaultRow largeValues(CallerMix load) {
    return new FaultRow(LEADER, FROZEN, load)
        .goal(LONGEST_WRITE, 2_000)
        .check(FaultRun::noWriteTimesOut);
  }

  /** What a follower has forwarded to a frozen leader must not wait for etcd's timeout. */
  private static FaultRow forwardedInVain(PickPolicy policy, int writers) {
    return new FaultRow(LEADER, FROZEN, CallerMix.of(0, writers))
        .policy(policy)
        .exactlyOnce()
        .goal(WRITE_BEYOND_ELECTION, 500);
  }

  /**
   * A leader that stops sends its clients to the followers first. Then it transfers its leadership,
   * and drops what they forward meanwhile.
   */
  private static FaultRow restartedLeaders(int writers) {
    return new FaultRow(LEADER, STOPPED, CallerMix.of(0, writers))
        .on(TLS)
        .times(Lengths.of(2, 10))
        .goal(LONGEST_WRITE, 2_000);
  }

  private static FaultRow oneAddress(Fault fault, String kind, Function<EtcdCluster, Front> front) {
    return new FaultRow(FOLLOWER, fault, FEW).on(PARTITIONABLE).behind(kind, front);
  }

  private static FaultRow lostLeader(Fault fault, PickPolicy policy, Duration length) {
    return new FaultRow(LEADER, fault, MANY)
        .on(PARTITIONABLE)
        .policy(policy)
        .lasting(length)
        .goal(GAP_OF_A_READER, DETECTION)
        .goal(LAST_UNKNOWN_WRITE, DETECTION)
        .check(FaultRun::noCallTakesNineSeconds);
  }

  private static FaultRow silentFollower(Fault fault, Duration length) {
    return new FaultRow(FOLLOWER, fault, MANY)
        .policy(PickPolicy.ROUND_ROBIN)
        .lasting(length)
        .calm(seconds(2, 4))
        .goal(GAP_OF_A_READER, 100 + 100 + 350) // until the endpoint is suspect, plus a margin
        .goal(LONGEST_CALL, DETECTION + RETRANSMISSIONS)
        .goal(LAST_UNKNOWN_WRITE, DETECTION)
        .goal(USED_AGAIN, 1_500)
        .check(run -> run.mostOfTheRateStaysAfter(ofMillis(2 * DETECTION)))
        .check(FaultRun::laterUnknownWritesAreReportedByTheMember);
  }

  private static Duration seconds(int brief, int full) {
    return ofSeconds(Lengths.of(brief, full));
  }

  @Smoke
  @ParameterizedTest(name = "{0}")
  @MethodSource("inEachBuild")
  void callsContinueWhileAMemberFails(FaultRow row) {
    new FaultRun(rig, row).run();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("inTheGate")
  void callsContinueWhileAMemberFailsInMoreCases(FaultRow row) {
    callsContinueWhileAMemberFails(row);
  }

  @FullRun.Scenarios
  @ParameterizedTest(name = "{0}")
  @MethodSource("inTheScenarios")
  void callsContinueWhileAMemberFailsInAllOtherCases(FaultRow row) {
    callsContinueWhileAMemberFails(row);
  }

  @Test
  void readsResumeAfterAllMembersWereDown() {
    EtcdCluster cluster = rig.start();
    BackgroundLoad load = rig.load(rig.connect().kv(), CallerMix.of(8, 0));
    load.awaitProgress();

    rig.during(KILLED, cluster.members(), () -> Sleep.of(seconds(5, 30)));
    long restarted = System.nanoTime();
    var patiently = await().atMost(ofSeconds(60)).pollInterval(ofMillis(20));
    // These are new connections, so only the cluster itself delays the response.
    ExecutorService threads = Executors.newCachedThreadPool();
    rig.afterTest(threads::shutdownNow);
    Stream<CompletableFuture<Void>> answers =
        cluster.members().stream()
            .map(
                member ->
                    CompletableFuture.runAsync(() -> patiently.until(member::isServing), threads));
    CompletableFuture.anyOf(answers.toArray(CompletableFuture<?>[]::new)).join();
    long answered = System.nanoTime();
    patiently.until(
        () ->
            load.calls().stream().anyMatch(call -> call.hasSucceeded() && call.end() > restarted));

    rig.figure("all down: first success after a new client's", ofSeconds(1))
        .check(
            BackgroundLoad.firstSuccess(load.stop(), true, restarted)
                .minusNanos(answered - restarted));
  }
}
