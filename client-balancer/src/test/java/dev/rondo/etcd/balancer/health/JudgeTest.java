package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the verdicts and actions that {@link Judge} computes for a member at which one request is
 * waiting. Each table row describes that member and, optionally, one other member. Times are in
 * milliseconds since the request was sent.
 */
class JudgeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the member          | the other  | what waits        | verdicts
          HEALTHY               | HEALTHY    | LINEARIZABLE_READ |
          FROZEN                | HEALTHY    | LINEARIZABLE_READ | 200 SILENT
          FROZEN                | HEALTHY    | PLAIN_WRITE       | 200 SILENT
          FROZEN                | HEALTHY    | WATCHES           | 1200 BEHIND, 2000 SILENT
          FROZEN                | HEALTHY    | LOGIN             | 400 SILENT
          FROZEN                | HEALTHY    | DEFRAGMENTATION   |
          FROZEN                | HEALTHY    |                   |
          FROZEN                | FROZEN     | LINEARIZABLE_READ |
          FROZEN                | SENDING    | OTHER_CALL        |
          FROZEN                |            | PLAIN_WRITE       |
          FROZEN                | LEARNER    | READ              | 200 SILENT
          FROZEN DISTANT        | HEALTHY    | OTHER_CALL        | 1500 SILENT
          FROZEN BUSY           | BUSY       | OTHER_CALL        | 1500 SILENT
          FROZEN BUSY           | HEALTHY    | OTHER_CALL        | 200 SILENT
          FROZEN HASHING        | HEALTHY    | OTHER_CALL        | 950 SILENT
          FROZEN UPLOAD         | HEALTHY    | OTHER_CALL        | 1200 SILENT
          FROZEN STARVED_CLIENT | HEALTHY    | READ              | 200 SILENT
          FROZEN SLOW_LOOP      | HEALTHY    | READ              | 200 SILENT
          PAUSED                | HEALTHY    | OTHER_CALL        | 200 SILENT, 2000 HEALTHY
          PAUSED                | PAUSED     | LINEARIZABLE_READ |
          HUNG_DISK             | HEALTHY    | READ              | 200 SILENT
          LAGGING               | HEALTHY    | LINEARIZABLE_READ | 250 BEHIND
          LAGGING               | HEALTHY    | READ              | 650 BEHIND
          LAGGING               | HEALTHY    | WATCHES           | 1200 BEHIND
          LAGGING               | HEALTHY    | RENEWALS          |
          LAGGING               | HEALTHY    | PLAIN_WRITE       | 350 NO_QUORUM, 450 ISOLATED
          LAGGING               | LAGGING    | PLAIN_WRITE       | 350 NO_QUORUM
          LAGGING               | LAGGING    | LINEARIZABLE_READ |
          LAGGING               | LAGGING    | WATCHES           | 3000 STALE
          LAGGING               | LEARNER    | WATCHES           | 3000 STALE
          LAGGING               |            | WATCHES           | 3000 STALE
          LAGGING SENDING       | HEALTHY    | LINEARIZABLE_READ |
          LAGGING LEARNER       | HEALTHY    | READ              |
          FORGOTTEN             | HEALTHY    | WATCHES           |
          FORGOTTEN LAGGING     | HEALTHY    | WATCHES           | 200 BEHIND
          LEADERLESS            | HEALTHY    | LINEARIZABLE_READ | 150 NO_QUORUM, 250 ISOLATED
          LEADERLESS            | LEADERLESS | LINEARIZABLE_READ | 150 NO_QUORUM
          """)
  void reachesTheExpectedVerdictsAtTheExpectedTimes(
      String member, @Nullable String other, @Nullable Purpose waiting, @Nullable String expected) {
    List<MemberVerdict> verdicts = run(member, other, waiting, ImaginedMember::verdict);

    assertThat(
            IntStream.range(1, verdicts.size())
                .filter(tick -> verdicts.get(tick) != verdicts.get(tick - 1))
                .mapToObj(tick -> millis(tick) + " " + verdicts.get(tick)))
        .containsExactly(expected == null ? new String[0] : expected.split(", ", -1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the member        | the other  | what waits  | action          | first
          FROZEN              | HEALTHY    | READ        | PROBE_STATUS    | 100
          FROZEN DISTANT      | HEALTHY    | OTHER_CALL  | PROBE_STATUS    | 600
          FROZEN              | HEALTHY    | LOGIN       | PROBE_STATUS    | 300
          HEALTHY             | HEALTHY    | WATCHES     | PROBE_STATUS    |
          LAGGING             | HEALTHY    | PLAIN_WRITE | PROBE_QUORUM    | 250
          LAGGING             |            | PLAIN_WRITE | PROBE_QUORUM    |
          FROZEN              | HEALTHY    | READ        | CHECK_HEALTH    | 200
          FROZEN              | FROZEN     | READ        | CHECK_HEALTH    | 350
          FROZEN              | FROZEN     | PLAIN_WRITE | HOLD_WRITES     | 600
          FROZEN              |            | PLAIN_WRITE | HOLD_WRITES     | 600
          FROZEN              |            | READ        | HOLD_WRITES     | 600
          FROZEN              |            | WATCHES     | HOLD_WRITES     | 2400
          FROZEN DISTANT      |            | PLAIN_WRITE | HOLD_WRITES     | 1200
          FROZEN UPLOAD       |            | PLAIN_WRITE | HOLD_WRITES     | 1600
          HUNG_DISK           |            | PLAIN_WRITE | HOLD_WRITES     |
          LAGGING             |            | PLAIN_WRITE | HOLD_WRITES     |
          FROZEN              | HEALTHY    | READ        | DISCONNECT      | 600
          FROZEN DESERTED     | HEALTHY    | READ        | DISCONNECT      | 600
          FROZEN DISTANT      | HEALTHY    | OTHER_CALL  | DISCONNECT      | 1200
          FROZEN UPLOAD       | HEALTHY    | READ        | DISCONNECT      | 1600
          FROZEN LATER_UPLOAD | HEALTHY    | READ        | DISCONNECT      | 600
          FROZEN SLOW_LOOP    | HEALTHY    | READ        | DISCONNECT      | 1600
          FROZEN BLOCKED_LOOP | HEALTHY    | READ        | DISCONNECT      | 3100
          FROZEN              | FROZEN     | READ        | DISCONNECT      | 3100
          FROZEN              | SENDING    | READ        | DISCONNECT      | 3100
          FROZEN              |            | READ        | DISCONNECT      | 3100
          HUNG_DISK           | HEALTHY    | READ        | DISCONNECT      | 3100
          NOT_SERVING         | HEALTHY    | READ        | DISCONNECT      | 250
          LAGGING             | HEALTHY    | READ        | DISCONNECT      |
          FROZEN              | HEALTHY    | OTHER_CALL  | GIVE_UP_CALLS   | 1700
          FROZEN              | PAUSED     | OTHER_CALL  | GIVE_UP_CALLS   | 5200
          FROZEN              | FROZEN     | OTHER_CALL  | GIVE_UP_CALLS   |
          FROZEN              | HEALTHY    | PLAIN_WRITE | GIVE_UP_WRITES  | 1700
          FROZEN              | PAUSED     | PLAIN_WRITE | GIVE_UP_WRITES  | 5200
          FROZEN DEPOSED      | HEALTHY    | PLAIN_WRITE | GIVE_UP_WRITES  | 1000
          FROZEN DISTANT      | HEALTHY    | PLAIN_WRITE | GIVE_UP_WRITES  | 4600
          FROZEN              | LAGGING    | PLAIN_WRITE | GIVE_UP_WRITES  |
          FROZEN              | LEADERLESS | PLAIN_WRITE | GIVE_UP_WRITES  |
          HUNG_DISK           | HEALTHY    | PLAIN_WRITE | GIVE_UP_WRITES  |
          NOT_SERVING         | HEALTHY    | PLAIN_WRITE | GIVE_UP_WRITES  |
          FROZEN BLOCKED_LOOP |            | PLAIN_WRITE | GIVE_UP_WRITES  | 3100
          LAGGING             | HEALTHY    | WATCHES     | FAIL_OVER_STREAMS    | 1200
          LAGGING             | HEALTHY    | WATCHES     | EVICT_STREAMS   | 11000
          FROZEN BLOCKED_LOOP | HEALTHY    | WATCHES     | FAIL_OVER_STREAMS    |
          FROZEN              | HEALTHY    | WATCHES     | GIVE_UP_WATCHES | 31900
          FROZEN              |            | WATCHES     | GIVE_UP_WATCHES |
          HUNG_DISK           | HEALTHY    | WATCHES     | GIVE_UP_WATCHES | 301000
          LAGGING             | HEALTHY    | WATCHES     | GIVE_UP_WATCHES | 301000
          LAGGING             |            | WATCHES     | GIVE_UP_WATCHES |
          FROZEN BLOCKED_LOOP |            | READ        | GIVE_UP_WATCHES | 3100
          FROZEN              | HEALTHY    | LOGIN       | FAIL_OVER_LOGINS     | 1800
          FROZEN              | BUSY       | LOGIN       | FAIL_OVER_LOGINS     | 4300
          FROZEN              | LEARNER    | LOGIN       | FAIL_OVER_LOGINS     |
          LAGGING             | HEALTHY    | LOGIN       | FAIL_OVER_LOGINS     | 850
          LAGGING BUSY        | HEALTHY    | LOGIN       | FAIL_OVER_LOGINS     |
          """)
  void requestsEachActionAtTheExpectedTime(
      String member,
      @Nullable String other,
      Purpose waiting,
      WantedAction action,
      @Nullable Long first) {
    int tick = run(member, other, waiting, judged -> judged.wants(action)).indexOf(true);

    assertThat(tick < 0 ? null : millis(tick)).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the member | leaderless | damaged | defragmenting | slow  | verdict
          HEALTHY      | false      | false   | false         | false | HEALTHY
          HEALTHY      | false      | false   | false         | true  | SLOW
          HEALTHY      | false      | false   | true          | true  | DEFRAGMENTING
          HEALTHY      | true       | false   | true          | true  | NO_QUORUM
          LAGGING      | false      | false   | true          | true  | BEHIND
          LAGGING      | true       | false   | true          | true  | ISOLATED
          LAGGING      | true       | true    | true          | true  | CORRUPT
          FROZEN       | true       | true    | true          | true  | SILENT
          """)
  void returnsTheMostSevereVerdict(
      String member,
      boolean isLeaderless,
      boolean isDamaged,
      boolean isDefragmenting,
      boolean isSlow,
      MemberVerdict expected) {
    Ruling ruling =
        run(member, "HEALTHY", Purpose.LINEARIZABLE_READ, judged -> judged.ruling).get(20);

    assertThat(Judge.verdict(ruling, isLeaderless, isDamaged, isDefragmenting, isSlow))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"WATCHES, 1000", "RENEWALS,"})
  void needsTheFirstHeartbeatAtTheExpectedTime(Purpose waiting, @Nullable Long first) {
    OptionalLong dueAt =
        run("HEALTHY", "HEALTHY", waiting, judged -> judged.ruling.heartbeatAt()).get(1);

    assertThat(dueAt.isEmpty() ? null : Duration.ofNanos(dueAt.getAsLong()).toMillis())
        .isEqualTo(first);
  }

  @Test
  void anIdleMemberThatIsProbedOnlyForComparisonIsNotDisconnectedEarly() {
    var idle = new ImaginedMember(1, "FROZEN", null);
    var members =
        List.of(
            idle,
            new ImaginedMember(2, "FROZEN", Purpose.OTHER_CALL),
            new ImaginedMember(3, "HEALTHY", null));

    int tick =
        run(
                members,
                judged ->
                    judged.wants(WantedAction.DISCONNECT)
                        || judged.wants(WantedAction.CHECK_HEALTH))
            .indexOf(true);

    assertThat(millis(tick)).isEqualTo(3_150);
  }

  private static <T> List<T> run(
      String member,
      @Nullable String other,
      @Nullable Purpose waiting,
      Function<ImaginedMember, T> finding) {
    var first = new ImaginedMember(1, member, waiting);
    return run(
        other == null ? List.of(first) : List.of(first, new ImaginedMember(2, other, null)),
        finding);
  }

  /**
   * Runs the judge for 310 s, and returns the value of {@code finding} for the first member at each
   * tick.
   */
  private static <T> List<T> run(
      List<ImaginedMember> members, Function<ImaginedMember, T> finding) {
    List<T> findings = new ArrayList<>(List.of(finding.apply(members.get(0))));
    LagRules.Round round = new LagRules.Round.Closed(ImaginedMember.LONG_AGO, 0);
    for (int tick = 1; tick <= 6_200; tick++) {
      long now = tick * TICK;
      var evidence =
          new Judge.Evidence(
              now,
              Ruling.first(LivenessSettings.DEFAULT).limits(),
              members.get(0).hashingTimeAt(now),
              20 * TICK,
              members.stream().map(member -> member.evidenceAt(now)).toList());
      Judge.Result result = Judge.judge(evidence, round);
      assertThat(Judge.judge(evidence, round)).as("the same evidence again").isEqualTo(result);
      round = result.round();
      members.forEach(member -> member.ruling = result.rulings().get(members.indexOf(member)));
      findings.add(finding.apply(members.get(0)));
    }
    return findings;
  }

  private static long millis(int ticks) {
    return Duration.ofNanos(ticks * TICK).toMillis();
  }
}
