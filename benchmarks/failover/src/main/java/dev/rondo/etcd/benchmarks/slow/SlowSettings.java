package dev.rondo.etcd.benchmarks.slow;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The settings of a run, parsed from the command line. */
final class SlowSettings {
  static final String USAGE =
      """
      options:
        --rounds=3             how often each row is measured
        --seconds=2            how long reads count: before, during and after a fault, and with all endpoints
        --warm-up-seconds=15   how long each client reads before anything counts
        --rows=NAME,NAME       late-30, late-150, throttled, slow-peers, and for members at a distance
                               linearizable, serializable; all by default. slow-peers needs root
        --clients=NAME,NAME    Rondo, jetcd, IBM, Go; all by default
        --policies=NAME,NAME   also Rondo with each of these pick policies, such as LEADER_FOR_WRITES
      """;

  private int rounds = 3;
  private Duration window = Duration.ofSeconds(2);
  private Duration warmUp = Duration.ofSeconds(15);
  private Set<SlowRow> rows = EnumSet.allOf(SlowRow.class);
  private List<String> clients = List.of("");
  private List<String> policies = List.of();

  SlowSettings(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--seconds", option -> window = option.seconds())
        .on("--warm-up-seconds", option -> warmUp = option.seconds())
        .on("--rows", option -> rows = option.some(SlowRow.class))
        .on("--clients", option -> clients = option.list())
        .on("--policies", option -> policies = policies(option))
        .parse(options);
  }

  private static List<String> policies(OptionValues option) {
    List<String> known = Stream.of(PickPolicy.values()).map(PickPolicy::name).toList();
    if (!known.containsAll(option.list())) {
      throw new IllegalArgumentException(
          "--policies must be of " + String.join(", ", known) + ", was " + option.value());
    }
    return option.list().stream().distinct().toList();
  }

  /** Returns the selected clients of {@code known}, with Rondo once more for each policy. */
  List<Contestant> clients(List<Contestant> known) {
    List<Contestant> all = new ArrayList<>();
    for (Contestant client : known) {
      all.add(client);
      if (client.name().equals(Contestant.RONDO)) {
        policies.forEach(policy -> all.add(client.withPolicy(policy)));
      }
    }
    return OptionValues.clients(clients, all);
  }

  int rounds() {
    return rounds;
  }

  /** Returns how long reads count in each part of a measurement. */
  Duration window() {
    return window;
  }

  Duration warmUp() {
    return warmUp;
  }

  Set<SlowRow> rows() {
    return rows;
  }
}
