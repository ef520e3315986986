package dev.rondo.etcd.seeds;

import dev.rondo.etcd.testing.run.Smoke;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The few seeds that every build has time for. {@link SeedsTest} has the others. */
@Smoke
class FirstSeedsTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void clientGuaranteesHoldUnderTheFaultsOfTheFirstSeeds(long seed) {
    SeededRun.runAll(seed);
  }
}
