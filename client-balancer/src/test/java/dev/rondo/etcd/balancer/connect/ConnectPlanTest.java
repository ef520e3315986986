package dev.rondo.etcd.balancer.connect;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.connect.ConnectPlan.Entry;
import dev.rondo.etcd.balancer.connect.ConnectPlan.Goal;
import dev.rondo.etcd.balancer.connect.ConnectPlan.Terms;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Specifies the plan as a table. Each case has a name, the kind of race, the last known addresses,
 * the events, and the steps that follow the first lookup within 7 s. Times are in milliseconds, and
 * each letter is an address. In the steps, {@code ?} marks an unconfirmed last known address, and
 * {@code +} marks a spare try.
 */
class ConnectPlanTest {
  private final AddressRotation rotation = new AddressRotation();
  private final List<Entry> running = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();
  private long now;
  private long lookupStartedAt = -1; // -1 unless a lookup is pending

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          staggers the addresses | plain | - | 0 answer ABC | 0 A, 250 B, 500 C
          a failure starts the next try | plain | - | 0 answer ABC, 10 refused A | 0 A, 10 B, 260 C
          reports the most informative failure | plain | - \
            | 0 answer AB, 10 refused A, 3010 timeout B | 0 A, 10 B, 3010 fail: refused
          fails without an address | plain | - | 5 nothing | 5 fail: unknown host

          repeats the only address | repeats | - | 0 answer A, 500 hang A, 1000 hang A \
            | 0 A, 500 A, 850 A, 1200 A, 1550 A, 1900 A
          does not repeat one of several addresses | repeats | - | 0 answer AB, 500 hang A \
            | 0 A, 250 B
          repeats only if allowed | plain | - | 0 answer A, 500 hang A | 0 A

          ignores the last known addresses if DNS is fast | plain | A | 499 answer B | 499 B
          falls back if DNS is slow | plain | AB | - | 500 A?, 750 B?
          falls back at once if DNS fails | plain | A | 5 error, 9 refused A \
            | 5 A?, 9 fail: refused
          falls back only once | plain | A | 600 error | 500 A?
          a late answer replaces an address | plain | AB | 600 answer C | 500 A?, 600 cancel A?, 600 C
          a late answer confirms an address | plain | AB | 600 answer AB | 500 A?, 600 B
          an empty answer ends the fallback | plain | A | 600 nothing \
            | 500 A?, 600 cancel A?, 600 fail: unknown host
          keeps trying until DNS counts as failing | plain | A \
            | 510 refused A, 2900 refused A, 3410 refused A \
            | 500 A?, 1010 A?, 3400 A?, 3410 fail: refused
          an answer forgets the failures at old addresses | plain | A \
            | 510 refused A, 600 answer B, 3600 timeout B | 500 A?, 600 B, 3600 fail: timeout

          makes two quick spare tries | quick | - | 0 answer A, 2001 answer A, 4001 answer A \
            | 0 A, 2000 look up, 2001 A+, 4000 look up, 4000 cancel A+, 4001 A+
          a spare try follows DNS but cancels no confirmed try | endless | - \
            | 0 answer A, 3001 answer B | 0 A, 3000 look up, 3001 B+, 6000 look up, 6000 cancel B+
          a spare try does not queue behind outdated addresses | endless | - \
            | 2900 answer ABCD, 3001 answer E | 2900 A, 3000 look up, 3001 E+, 6000 look up, 6000 cancel E+
          a spare try falls back | endless | A | 0 answer A, 3600 answer B \
            | 0 A, 3000 look up, 3500 A?+, 3600 cancel A?+, 3600 B+, 6000 look up, 6000 cancel B+, 6500 A?+
          the failure of a spare try does not count | quick | - \
            | 0 answer A, 2001 answer B, 2002 refused B, 3000 timeout A \
            | 0 A, 2000 look up, 2001 B+, 3000 fail: timeout
          the failure of a spare lookup does not count | endless | - | 0 answer A, 3001 nothing \
            | 0 A, 3000 look up, 6000 look up
          a spare try does not keep the race alive | quick | - \
            | 0 answer A, 2001 answer B, 3000 timeout A | 0 A, 2000 look up, 2001 B+, 3000 fail: timeout
          a spare try does not wait for a pending lookup | quick | A | - \
            | 500 A?, 2000 look up, 2000 A?+, 4000 look up, 4000 cancel A?+, 4000 A?+

          the search prefers an untried address | FURTHER_MEMBER | - | 0 answer ABC | 0 C
          the search goes where a missing member was | FURTHER_MEMBER | - | 0 answer AB | 0 B
          the search then follows the rotation | NEXT_ADDRESS | - | 0 answer AB | 0 A
          the search waits longer for DNS | FURTHER_MEMBER | AB | 3100 answer AB | 3000 B?
          the search finds a new address | NEW_ADDRESS | - | 0 answer ABC | 0 C
          the search finds no new address | NEW_ADDRESS | - | 0 answer AB \
            | 0 fail: all addresses of the host have already been tried
          """)
  void plansTheTries(String name, String race, String known, String events, String expected) {
    // Member 1 at address A is connected, and member 2 was last seen at address B.
    rotation.update(addresses("AB"));
    rotation.reached(rotation.next(), 1);
    rotation.reached(rotation.next(), 2);
    ConnectPlan plan = new ConnectPlan(terms(race), rotation, id -> id == 1, () -> now);

    for (String event : events.equals("-") ? List.<String>of() : List.of(events.split(", "))) {
      List<String> words = List.of(event.split(" "));
      runUntil(Long.parseLong(words.get(0)), plan, addresses(known));
      report(plan, words.get(1), addresses(words.size() > 2 ? words.get(2) : "-"), known);
    }
    runUntil(7_000, plan, addresses(known));

    assertThat(String.join(", ", steps)).isEqualTo("0 look up, " + expected);
  }

  private static Terms terms(String race) {
    return switch (race) {
      case "plain" -> new Terms(Goal.SOLE_CONNECTION, 1, false, false);
      case "repeats" -> new Terms(Goal.SOLE_CONNECTION, 9, false, false);
      case "quick" -> new Terms(Goal.SOLE_CONNECTION, 1, true, false);
      case "endless" -> new Terms(Goal.SOLE_CONNECTION, 1, false, true);
      default -> Terms.ofSearch(Goal.valueOf(race));
    };
  }

  private void report(ConnectPlan plan, String event, List<SocketAddress> at, String known) {
    if (List.of("answer", "error", "nothing").contains(event)) {
      lookupStartedAt = -1;
    }
    switch (event) {
      case "answer" -> plan.lookupAnswered(at);
      case "error" -> plan.lookupFailed(addresses(known));
      case "nothing" ->
          plan.lookupFoundNothing(ConnectFailure.of(FailureKind.UNKNOWN_HOST, "unknown host"));
      case "hang" -> plan.tryHangs(tryAt(at));
      case "refused" -> fail(plan, tryAt(at), ConnectFailure.of(FailureKind.REFUSED, event));
      case "timeout" -> fail(plan, tryAt(at), ConnectFailure.of(FailureKind.UNRESPONSIVE, event));
      default -> throw new IllegalArgumentException(event);
    }
  }

  private Entry tryAt(List<SocketAddress> at) {
    return running.stream().filter(entry -> at.contains(entry.address())).findFirst().orElseThrow();
  }

  private void fail(ConnectPlan plan, Entry entry, ConnectFailure why) {
    running.remove(entry);
    plan.tryFailed(entry, why);
  }

  /** Takes the steps that are due until then, as a race does. */
  private void runUntil(long millis, ConnectPlan plan, List<SocketAddress> known) {
    long end = MILLISECONDS.toNanos(millis);
    while (true) {
      running.stream()
          .filter(each -> !plan.isRunning(each))
          .forEach(each -> note("cancel " + text(each)));
      running.removeIf(each -> !plan.isRunning(each));
      plan.failure().ifPresent(why -> note("fail: " + why.status().getDescription()));
      if (plan.failure().isPresent() || plan.delay() > end - now) {
        now = end;
        return;
      }
      now += plan.delay();
      switch (plan.nextStep()) {
        case TRY -> {
          Entry entry = plan.startTry();
          running.add(entry);
          note(text(entry));
        }
        case FALL_BACK -> plan.fallBack(known);
        case LOOK_UP -> {
          note("look up");
          lookupStartedAt = lookupStartedAt < 0 ? now : lookupStartedAt;
          plan.lookupStarted(now - lookupStartedAt, /* hasConfirmedMember= */ true);
        }
      }
    }
  }

  private void note(String step) {
    steps.add(NANOSECONDS.toMillis(now) + " " + step);
  }

  private static String text(Entry entry) {
    return ((InetSocketAddress) entry.address()).getHostString()
        + (entry.isLastKnown() ? "?" : "")
        + (entry.isSpare() ? "+" : "");
  }

  private static List<SocketAddress> addresses(String letters) {
    return Stream.of(letters.split(""))
        .filter(letter -> !letter.equals("-"))
        .<SocketAddress>map(letter -> InetSocketAddress.createUnresolved(letter, 2379))
        .toList();
  }
}
