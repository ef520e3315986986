package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.failover.FaultScenario.DistantMembers;
import dev.rondo.etcd.benchmarks.failover.FaultScenario.FaultSequence;
import dev.rondo.etcd.benchmarks.failover.FaultScenario.SingleFault;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The words of the option {@code --faults}. */
final class ScenarioNames {
  private static final Map<String, String> ALIASES =
      new TreeMap<>(
          Map.of(
              "kill",
              "killed",
              "freeze",
              "frozen",
              "black-hole",
              "cut-off",
              "late-30",
              "late",
              "late-150",
              "very-late",
              "slow-peers",
              "far-from-peers",
              "linearizable",
              "distant",
              "serializable",
              "distant-serializable"));

  private ScenarioNames() {}

  /**
   * Returns the scenarios that an option lists, with those of followers first.
   *
   * @param victims the members that a fault hits if its word names none
   */
  static List<FaultScenario> parse(OptionValues option, Set<MemberRole> victims) {
    Map<String, List<FaultScenario>> words = new LinkedHashMap<>();
    for (MemberRole role : MemberRole.values()) {
      for (Fault fault : Fault.values()) {
        if (role == MemberRole.FOLLOWER || fault != Fault.BEHIND) {
          words.put(
              OptionValues.word(role) + "-" + OptionValues.word(fault),
              List.of(new SingleFault(role, fault)));
        }
      }
    }
    for (FaultSequence sequence : FaultSequence.values()) {
      words.put(OptionValues.word(sequence), List.of(sequence));
    }
    words.put("distant", List.of(new DistantMembers(CalledOperation.READ)));
    words.put(
        "distant-serializable", List.of(new DistantMembers(CalledOperation.SERIALIZABLE_READ)));
    List<FaultScenario> all = words.values().stream().flatMap(List::stream).toList();
    for (Fault fault : Fault.values()) {
      words.put(
          OptionValues.word(fault),
          victims.stream().<FaultScenario>map(role -> new SingleFault(role, fault)).toList());
    }
    ALIASES.forEach((alias, word) -> words.put(alias, Objects.requireNonNull(words.get(word))));
    List<FaultScenario> chosen = option.choose(words).stream().flatMap(List::stream).toList();
    return all.stream().filter(chosen::contains).toList();
  }
}
