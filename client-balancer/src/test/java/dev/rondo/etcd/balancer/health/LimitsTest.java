package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.Limits.SlowLimits;
import dev.rondo.etcd.balancer.health.Limits.UploadLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Tests that each limit stays between the usual and the longest time that its Javadoc states. */
class LimitsTest {
  private static final Pattern STATED =
      Pattern.compile(
          "([\\d.]+ m?s)(?:, at most ([\\d.]+ m?s))?\\.[^/]*/ public (?:static )?long (\\w+)\\(");

  private final Map<String, MatchResult> stated;

  LimitsTest() throws IOException {
    String source =
        Files.readString(
            Path.of("src/main/java", Limits.class.getName().replace('.', '/') + ".java"));
    stated =
        STATED
            .matcher(source.replaceAll("\\n\\s*\\*?\\s*", " "))
            .results()
            .collect(Collectors.toMap(found -> found.group(3), found -> found));
  }

  @Provide
  Arbitrary<List<Long>> times() {
    return Arbitraries.of(Duration.ofMillis(50), Duration.ofSeconds(3), Duration.ofDays(365))
        .flatMap(most -> Arbitraries.longs().between(0, most.toNanos()).list().ofMaxSize(200));
  }

  @Property
  void eachLimitStaysWithinItsDocumentedBoundsForAnyLatencies(
      @ForAll("times") List<Long> probes, @ForAll("times") List<Long> calls) {
    limitsAfter(probes, calls)
        .forEach(
            (name, limit) ->
                assertThat(limit).as(name).isBetween(stated(name, 1), stated(name, 2)));
  }

  @Example
  void eachLimitIsDocumentedAndReachesItsUsualAndMaximumValue() {
    List<Long> quick = Collections.nCopies(200, 0L);
    List<Long> slow = Collections.nCopies(200, Duration.ofDays(1).toNanos());

    limitsAfter(List.of(), quick)
        .forEach((name, limit) -> assertThat(limit).as(name).isEqualTo(stated(name, 1)));
    limitsAfter(slow, slow)
        .forEach(
            (name, limit) ->
                assertThat(limit).as(name).isCloseTo(stated(name, 2), withinPercentage(1)));
    assertThat(limitsAfter(quick, quick)).containsOnlyKeys(stated.keySet());
  }

  @Property
  void backoffMultipliesALimitByAtMost64(@ForAll @IntRange(max = 1_000_000) int times) {
    long endless = Long.MAX_VALUE;
    var limits = new Limits(LivenessSettings.DEFAULT, endless, endless, endless, endless);

    assertThat(limits.stuckCall(times)).isBetween(limits.stuckCall(0), 64 * stated("stuckCall", 2));
    assertThat(limits.lostWrite(times)).isBetween(limits.lostWrite(0), 64 * stated("lostWrite", 2));
    assertThat(Limits.backedOff(1, times)).isBetween(1L, 64L);
  }

  @Property
  void theUploadAllowanceIsAtMostAMinute(
      @ForAll("times") List<Long> pauses, @ForAll Random random) {
    AtomicLong now = new AtomicLong();
    Uploads uploads = new Uploads(now::get);
    List<Uploads.Upload> started = new ArrayList<>();
    for (long pause : pauses) {
      started.add(
          uploads.start(random.nextInt(UploadLimits.MAX_SMALL_BYTES, 1 << random.nextInt(15, 31))));
      now.addAndGet(pause);
      started.get(random.nextInt(started.size())).end(random.nextBoolean());

      assertThat(Duration.ofNanos(uploads.allowance()))
          .isBetween(Duration.ZERO, Duration.ofMinutes(1));
    }
  }

  private static Map<String, Long> limitsAfter(List<Long> probeTimes, List<Long> callTimes) {
    ResponseTime probes = new ResponseTime();
    probeTimes.forEach(probes::probeAnswered);
    RecentCalls calls = new RecentCalls(Limits.AVERAGED_CALLS);
    callTimes.forEach(calls::add);
    var limits =
        new Limits(
            LivenessSettings.DEFAULT,
            probes.shortest(),
            probes.latest(),
            calls.average(),
            calls.average());
    return Map.ofEntries(
        Map.entry("quiet", limits.quiet()),
        Map.entry("probeWait", limits.probeWait()),
        Map.entry("probeTimeout", limits.probeTimeout()),
        Map.entry("disconnect", limits.disconnect()),
        Map.entry("fallbackDisconnect", limits.fallbackDisconnect()),
        Map.entry("retransmissions", limits.retransmissions()),
        Map.entry("lateProbe", limits.lateProbe()),
        Map.entry("lateRead", limits.lateRead()),
        Map.entry("lateCall", limits.lateCall()),
        Map.entry("lateUpload", limits.lateUpload()),
        Map.entry("overdueWrite", limits.overdueWrite()),
        Map.entry("lateBehindL7", limits.lateBehindL7()),
        Map.entry("stuckCall", limits.stuckCall(0)),
        Map.entry("lostWrite", limits.lostWrite(0)),
        Map.entry("repeatBehindL7", limits.repeatBehindL7(/* isWrite= */ true)),
        Map.entry("stuckMessage", Limits.stuckMessage(probes.latest())),
        Map.entry("streamBackoff", FailoverLimits.streamBackoff(probeTimes.size())),
        Map.entry("lateAfter", SlowLimits.lateAfter(calls)),
        Map.entry("overdrawnRest", SlowLimits.overdrawnRest(probeTimes.size())),
        Map.entry("stallMargin", SlowLimits.stallMargin(probes.latest())),
        Map.entry("distantMargin", SlowLimits.distantMargin(probes.latest())),
        Map.entry("nearMargin", SlowLimits.nearMargin(probes.latest())));
  }

  /**
   * Returns a time from the Javadoc of a limit: the usual time if {@code number} is 1, and the
   * longest time if it is 2. A fixed limit states only one time, which serves as both.
   */
  private long stated(String name, int number) {
    MatchResult found = Objects.requireNonNull(stated.get(name), name);
    String[] time = Objects.requireNonNullElse(found.group(number), found.group(1)).split(" ", -1);
    return Math.round(Double.parseDouble(time[0]) * (time[1].equals("s") ? 1e9 : 1e6));
  }
}
