package dev.rondo.etcd.examples.recipes;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.examples.recipes.SimulatedWorkers.Worker;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.Epoch;
import dev.rondo.etcd.testing.Slow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs {@link Shards} in the simulation, while workers and members of etcd stall and die. */
@Slow
class ShardsSeedsTest {
  private static final String DATA = "shards/data/";

  /** The value of a shard's key. */
  private record Write(String worker, long token, long count) {
    static Write of(KeyValue stored) {
      String[] parts = stored.value().utf8().split(" ", -1);
      return new Write(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    String text() {
      return worker + " " + token + " " + count;
    }
  }

  @Test
  void aFormerOwnerNeverWritesAfterItsSuccessorAndEachShardGetsAnOwner() {
    SimulatedWorkers.forEachSeed(seed -> run(seed, true));
  }

  @Test
  void theCheckFindsWritesWithoutTheGuard() {
    assertThatThrownBy(() -> LongStream.rangeClosed(1, 50).forEach(seed -> run(seed, false)))
        .hasMessageContaining("of a former owner");
  }

  @Test
  void aShardThatFailsDoesNotHoldUpTheOthers() {
    Shards.Work failing =
        (shard, kv, token) -> {
          if (shard == 0) {
            throw new NumberFormatException("a bad value");
          }
        };
    try (SimulatedCluster cluster = new SimulatedCluster(1);
        Etcd etcd = cluster.newProcess().connect(Etcd.builder());
        Shards shards = new Shards(etcd, "a", failing)) {
      cluster.advance(ofSeconds(1));

      assertThat(shards.doRound()).containsExactly(1, 2, 3, 4, 5, 6, 7);
    }
  }

  @Test
  void eachShardHasAnOwnerAfterTheKeysOfMembersWereEdited() {
    try (SimulatedCluster cluster = new SimulatedCluster(1);
        Etcd etcd = cluster.newProcess().connect(Etcd.builder());
        Shards shards = new Shards(etcd, "a", (shard, kv, token) -> {})) {
      for (String name : List.of("b", "", "a")) {
        etcd.kv().put(Shards.MEMBERS + "/" + name, "edited");
        cluster.advance(ofSeconds(1));

        assertThat(shards.doRound()).hasSize(Shards.COUNT);
      }
    }
  }

  private static void run(long seed, boolean isGuarded) {
    try (SimulatedWorkers workers = new SimulatedWorkers(seed)) {
      Map<String, List<Integer>> owned = new HashMap<>();
      workers.riskOfWork = 0.005;
      workers.cluster.history().onCommit(entry -> checkWrites(workers, entry, isGuarded));

      workers.runUnderFaults(worker -> start(worker, isGuarded, owned));
      workers.cluster.advance(ofSeconds(45)); // the last fault ends, and then the last lease
      long settled = workers.store().revision();
      workers.cluster.advance(ofSeconds(5));

      assertThat(workers.alive.stream().flatMap(worker -> owned.get(worker.name).stream()))
          .hasSize(Shards.COUNT)
          .doesNotHaveDuplicates();
      assertThat(workers.store().range(DATA))
          .hasSize(Shards.COUNT)
          .allMatch(shard -> shard.modRevision().value() > settled, "is worked on")
          .allMatch(shard -> Write.of(shard).token() <= settled, "keeps its owner");
    }
  }

  private static Callable<Boolean> start(
      Worker worker, boolean isGuarded, Map<String, List<Integer>> owned) {
    Shards.Work count =
        (shard, guarded, token) -> {
          KvClient kv = isGuarded ? guarded : worker.etcd.kv();
          long last = kv.get(DATA + shard).map(stored -> Write.of(stored).count()).orElse(0L);
          worker.work();
          kv.put(DATA + shard, new Write(worker.name, token, last + 1).text());
        };
    Shards shards = new Shards(worker.etcd, worker.name, count);
    return () -> {
      owned.put(worker.name, shards.doRound());
      return false;
    };
  }

  private static void checkWrites(SimulatedWorkers workers, Epoch.Entry entry, boolean isGuarded) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().startsWith(DATA)) {
        Write write = Write.of(change.kv().orElseThrow());
        Write last =
            workers
                .store()
                .get(change.key(), entry.revision() - 1)
                .map(Write::of)
                .orElse(new Write("", 0, 0));
        workers.require(
            write.token() > last.token()
                || (write.token() == last.token() && write.worker().equals(last.worker())),
            write + " of a former owner follows " + last);
        workers.require(
            !isGuarded || write.count() == last.count() + 1, write + " has not seen " + last);
      }
    }
  }
}
