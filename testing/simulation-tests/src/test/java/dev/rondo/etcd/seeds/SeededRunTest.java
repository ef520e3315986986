package dev.rondo.etcd.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests that seeds can be trusted: they repeat, they reach all faults, and a failure says how to
 * replay it.
 */
@FullRun.Scenarios
class SeededRunTest {
  @Test
  void theSameSeedGivesTheSameTrace() {
    for (long seed = 1; seed <= 10; seed++) {
      List<String> first = new SeededRun(seed).run().loop.trace().lines();

      List<String> second = new SeededRun(seed).run().loop.trace().lines();

      assertThat(first).hasSizeGreaterThan(100);
      assertThat(second).as("seed %s", seed).isEqualTo(first);
    }
  }

  @Test
  void theFirstSeedsCoverEveryFaultAndItsConsequences() {
    Set<String> missing =
        new TreeSet<>(
            List.of(
                "kill",
                "freeze",
                "isolate",
                "lag",
                "late",
                "far from peers",
                "throttle",
                "Slow",
                "NoLongerSlow",
                "cut",
                "block",
                "disturb",
                "pause",
                "transfer",
                "compaction",
                "restore",
                "proxy",
                "twin",
                "close",
                "clean-up",
                "slow disk",
                "hang",
                "power cut",
                "cut off",
                "cluster of 1",
                "cluster of 5",
                "JWT",
                "simple token",
                "old token",
                "sidecar",
                "early start",
                "retired address",
                "refused cluster",
                "values of 2000",
                "values of 1000000",
                "expired lease",
                "scan of several pages",
                "range delete",
                "lost lock",
                "Retried",
                "UNAVAILABLE UNKNOWN",
                "DEADLINE_EXCEEDED NOT_APPLIED",
                "lost lease",
                "refused lock",
                "paused watch",
                "blocking typed call",
                "typed change",
                "expired ttl",
                "cache that tries again",
                "campaign that resigns",
                "campaign that loses",
                "watch Reconnected",
                "watch Resynced"));

    for (long seed = 1; seed <= 200 && !missing.isEmpty(); seed++) {
      missing.removeAll(new SeededRun(seed).run().reached());
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void theFirstSeedsWithBatchingFormEveryKindOfBatch() {
    Set<String> missing =
        new TreeSet<>(List.of("batch of gets", "batch with guards", "batch with a missing lease"));
    for (String kind : List.of("puts", "deletes", "conditional puts", "conditional deletes")) {
      missing.addAll(List.of("batch of " + kind, "batch of exactly-once " + kind));
    }

    for (long seed = 8; seed <= 200 && !missing.isEmpty(); seed += 8) {
      missing.removeAll(new SeededRun(seed).run().reached());
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void theFirstSeedsWithTheDefaultFormBatchesOfGetsAndTheirFaults() {
    Set<String> missing = new TreeSet<>(List.of("batch of gets", "batch with a future revision"));

    for (long seed = 3; seed <= 200 && !missing.isEmpty(); seed += 8) {
      missing.removeAll(new SeededRun(seed).run().reached());
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void aFailureReportsItsSeedTheLastEventsAndTheReplayCommand() {
    SeededRun run = new SeededRun(7);
    run.context.history.onCommit(
        entry -> run.context.check(entry.revision() < 5, "revision %s is wrong", entry.revision()));

    assertThatThrownBy(run::run)
        .hasMessageStartingWith("seed 7: revision 5 is wrong")
        .hasMessageContaining("store: revision 5")
        .hasMessageEndingWith("-Drondo.seed=7");
  }

  @Test
  void aTaskOfTheClientThatThrowsFailsTheRun() {
    SeededRun run = new SeededRun(7);
    Runnable broken =
        () -> {
          throw new IllegalStateException("broken");
        };
    run.context.history.onCommit(entry -> new SerialExecutor(Runnable::run).execute(broken));

    assertThatThrownBy(run::run).hasMessageStartingWith("seed 7: broken");
  }
}
