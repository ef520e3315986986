package dev.rondo.etcd.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the check of batches with random histories of a correct server, and of faulty ones. */
class RandomBatchesTest {
  private static final Verdict LINEARIZABLE = new Verdict.Linearizable();
  private static final int SEEDS = 5;

  @Test
  void onlyTheBatchedCheckAcceptsTheBatchesOfACorrectServer() {
    for (int seed = 0; seed < 40; seed++) {
      var run = new BatchedRounds(seed, 100, seed / 200.0, null);

      assertThat(run.history().checkBatched(run.server().changes())).isEqualTo(LINEARIZABLE);
      assertThat(run.history().check()).isInstanceOf(Verdict.Violation.class);
    }
  }

  @Test
  void acceptsALongRunOfBatches() {
    var run = new BatchedRounds(1, 2_000, 0.05, null);

    assertThat(run.history().checkBatched(run.server().changes())).isEqualTo(LINEARIZABLE);
  }

  @Test
  void acceptsHistoriesWithoutBatches() {
    for (int seed = 0; seed < 20; seed++) {
      var run = new Simulation(seed, 300, 6, 0.15, null).run();

      assertThat(run.history().checkBatched(run.server().changes())).isEqualTo(LINEARIZABLE);
    }
  }

  /** A skipped revision is no bug here: it may have changed other keys. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SKIPPED_REVISION")
  void catchesTheBugsThatTheCheckWithoutBatchesCatches(Bug bug) {
    for (int seed = 0; seed < SEEDS; seed++) {
      var run = new Simulation(seed, 300, 6, 0.15, bug).run();

      if (run.history().check() instanceof Verdict.Violation) {
        assertThat(run.history().checkBatched(run.server().changes()))
            .as("seed %s", seed)
            .isInstanceOf(Verdict.Violation.class);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"TXN_SEEN_IN_HALVES", "TXN_APPLIED_BY_HALF", "WRITE_APPLIED_TWICE"})
  void catchesABugAmongBatches(Bug bug) {
    for (int seed = 0; seed < SEEDS; seed++) {
      var run = new BatchedRounds(seed, 100, 0, bug);

      assertThat(run.history().checkBatched(run.server().changes()))
          .as("seed %s", seed)
          .isInstanceOf(Verdict.Violation.class);
    }
  }
}
