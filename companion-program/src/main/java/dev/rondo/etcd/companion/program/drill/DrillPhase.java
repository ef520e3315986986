package dev.rondo.etcd.companion.program.drill;

import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.activity.CallRecording;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Counts the calls of one part of a drill, by client and by member, while it lets time pass. */
final class DrillPhase {
  private static final long POLL_MILLIS = 20;

  private final CallRecording recording;
  private final long start;
  private final Map<String, ClientTally> tallies = new LinkedHashMap<>();
  private final Map<String, Long> callsByMember = new HashMap<>();
  private @Nullable String slowMember; // null unless slow calls are being counted

  /** Begins now, and drops the calls that have ended before. */
  DrillPhase(CallRecording recording) {
    this.recording = recording;
    this.start = System.nanoTime();
    recording.takeEnded();
  }

  void observe(Duration time) throws InterruptedException {
    observeUntil(() -> false, time);
  }

  /** As {@link #observe}, and counts how many calls of each client end at this member. */
  void observeSlowCalls(CompanionMember member, Duration time) throws InterruptedException {
    slowMember = member.name();
    observe(time);
    slowMember = null;
  }

  /** Returns when the condition holds or the time is over. */
  void observeUntil(BooleanSupplier condition, Duration atMost) throws InterruptedException {
    long began = System.nanoTime();
    while (!condition.getAsBoolean() && System.nanoTime() - began < atMost.toNanos()) {
      Thread.sleep(POLL_MILLIS);
      countEnded();
    }
  }

  private void countEnded() {
    for (var call : recording.takeEnded()) {
      tally(call.client()).addEnded(call);
      callsByMember.merge(call.member(), 1L, Long::sum);
      if (slowMember != null) {
        tally(call.client()).slowCalls().add(call.method(), call.member().equals(slowMember));
      }
    }
  }

  void countWaiting() {
    recording.waiting().forEach(call -> tally(call.client()).addWaiting(call));
  }

  /** Measures the calls and gaps that are still open, and returns the tallies of these clients. */
  List<ClientTally> finish(List<String> clients) {
    long end = System.nanoTime();
    // In this order, a call that ends meanwhile is not missed.
    recording.waiting().forEach(call -> tally(call.client()).measure(call));
    countEnded();
    var result = clients.stream().map(this::tally).toList();
    result.forEach(tally -> tally.measureGap(end));
    return result;
  }

  ClientTally tally(String client) {
    return tallies.computeIfAbsent(client, unused -> new ClientTally(start));
  }

  /** Returns those whose successes span more than {@code time}, in the order of first calls. */
  List<String> steadyClients(Duration time) {
    return tallies.keySet().stream().filter(client -> tally(client).hasSucceededFor(time)).toList();
  }

  CompanionMember busiest(List<CompanionMember> members) {
    return Collections.max(
        members, Comparator.comparingLong(member -> callsByMember.getOrDefault(member.name(), 0L)));
  }
}
