package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.BackgroundLoad.LoadCall;
import dev.rondo.etcd.integration.rig.CallerMix;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/**
 * Tests the return of an isolated member. Without pre-vote, which is the default of etcd 3.4, it
 * deposes the leader. It then cannot win, but each of its campaigns restarts the timers of those
 * that could, so the election may take longer than the default timeout of a call.
 */
@FullRun.Scenarios
@WithFaultRig
@Timeout(180)
class PreVoteTest {
  /** The longest backoff of a call, plus a margin. */
  private static final Duration AFTER_ELECTION = Duration.ofMillis(250 + 250);

  private static final Pattern CAMPAIGN = Pattern.compile("became (pre-)?candidate");
  private static final Pattern CANDIDATE = Pattern.compile("became candidate at term (\\d+)");

  @Parameter @AutoClose FaultRig rig;

  @BeforeEach
  void requireLogs() {
    rig.requireAmong(EtcdBackend.processes());
  }

  @Test
  void anIsolatedMemberKeepsItsRaftTermInTheDefaultTestCluster() throws IOException {
    rig.start(PARTITIONABLE);
    EtcdMember follower = rig.follower();
    long before = appliedTerm(follower);
    long earlier = campaigns(follower);

    follower.isolate();
    await().until(() -> campaigns(follower) > earlier);

    assertThat(candidateTerm(follower)).isLessThanOrEqualTo(before);
  }

  @Test
  @Measured
  void withoutPreVoteCallsResumeAsSoonAsTheForcedElectionIsOver() throws IOException {
    EtcdCluster cluster = rig.start(rig.members(ISOLATED).flag("--pre-vote=false"));
    KvClient patient = rig.connect().kv().with(call -> call.timeout(PATIENCE.multipliedBy(2)));
    BackgroundLoad load = rig.load(patient, CallerMix.of(4, 4));
    load.awaitProgress();
    EtcdMember old = cluster.leader();
    old.isolate();
    EtcdMember successor = cluster.awaitLeaderOtherThan(old);
    await().until(() -> candidateTerm(old) > candidateTerm(successor));
    long disruptive = candidateTerm(old);

    old.heal();
    await().until(() -> appliedTerm(cluster.awaitLeader()) >= disruptive);
    cluster.awaitHealthy(PATIENCE);
    long elected = System.nanoTime();
    List<LoadCall> calls = load.stop();

    BackgroundLoad.assertNoReadFailed(calls);
    load.assertAppliedAtMostOnce(calls);
    long lastRead =
        calls.stream().filter(LoadCall::isRead).mapToLong(LoadCall::end).max().orElseThrow();
    new Figure("last read after an election without pre-vote", AFTER_ELECTION)
        .check(Duration.ofNanos(lastRead - elected));
  }

  private static long appliedTerm(EtcdMember member) {
    return member.status().getRaftTerm();
  }

  /** Returns the latest term in which a member has asked for votes. Only its log tells that. */
  private static long candidateTerm(EtcdMember member) throws IOException {
    return logged(CANDIDATE, member)
        .mapToLong(line -> Long.parseLong(line.group(1)))
        .max()
        .orElse(0);
  }

  private static long campaigns(EtcdMember member) throws IOException {
    return logged(CAMPAIGN, member).count();
  }

  private static Stream<MatchResult> logged(Pattern pattern, EtcdMember member) throws IOException {
    return pattern.matcher(Files.readString(member.log())).results();
  }
}
