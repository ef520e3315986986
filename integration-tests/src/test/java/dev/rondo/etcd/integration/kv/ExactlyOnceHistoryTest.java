package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.Lengths;
import dev.rondo.etcd.integration.QuietMachine;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.history.History;
import dev.rondo.etcd.testing.history.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random exactly-once operations under one fault for each seed. The seeds are spread over the
 * back ends; {@code -Drondo.allSeeds=true} runs all of them on each.
 */
@QuietMachine
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
class ExactlyOnceHistoryTest {
  private static final int CLIENTS = 8;
  private static final int SEEDS = Lengths.of(20, 200);
  private static final boolean RUNS_ALL_SEEDS = Boolean.getBoolean("rondo.allSeeds");

  @Parameter SharedCluster given;

  private static List<EtcdBackend> backends() {
    return RUNS_ALL_SEEDS ? EtcdBackend.partitionable() : Lengths.partitionable();
  }

  static Stream<SharedCluster> clusters() {
    return backends().stream().map(SurvivableFault::cluster);
  }

  @TestFactory
  Stream<DynamicTest> noCallFailsAndAllAreLinearizable() {
    List<String> backends = backends().stream().map(EtcdBackend::toString).toList();
    return IntStream.range(0, SEEDS)
        .filter(
            seed ->
                RUNS_ALL_SEEDS
                    || backends.get(seed * backends.size() / SEEDS).equals(given.toString()))
        .mapToObj(
            seed -> DynamicTest.dynamicTest("seed " + seed + ", " + fault(seed), () -> run(seed)));
  }

  private static SurvivableFault fault(int seed) {
    List<SurvivableFault> all = List.of(SurvivableFault.values());
    return all.get(seed % all.size());
  }

  private void run(int seed) {
    given.cluster().awaitHealthy(SurvivableFault.TIMEOUT);
    List<Connection> connections = SurvivableFault.connections(given.cluster(), CLIENTS);
    try {
      run(seed, connections);
    } finally {
      connections.forEach(Connection::close);
    }
  }

  private void run(int seed, List<Connection> connections) {
    long began = System.nanoTime();
    Random random = new Random(seed);
    List<KvClient> kvs =
        connections.stream()
            .map(each -> KvClient.over(each).namespace("seed-" + seed + "/"))
            .toList();
    KvClient kv = kvs.get(0);
    Revision start = kv.get(KeyRange.all()).header().revision();
    History history = History.from(start.value(), List.of());
    AtomicInteger counted = new AtomicInteger();
    List<Runnable> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(
                i ->
                    client(
                        "client-" + i,
                        new RecordedKv(kvs.get(i), history),
                        new Random(random.nextLong()),
                        counted))
            .toList();

    try (ClientRounds load = new ClientRounds(clients, 4)) {
      load.awaitRound();
      fault(seed).inflict(given.cluster(), connections, load, random);
    }

    RecordedKv last = new RecordedKv(kv, history);
    last.call(RandomOperations.everything());
    long end = last.call(count(counted)).revision();
    revisionsWithoutChanges(kv, start, end).forEach(history::changedOtherKeys);
    System.out.printf(
        "[figure] %s, seed %d, %s: %d revisions in %d ms%n",
        given,
        seed,
        fault(seed),
        end - start.value(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    history.requireLinearizable();
    assertThat(kv.get("counted").orElseThrow().version()).isEqualTo(counted.get());
  }

  private static Runnable client(String name, RecordedKv kv, Random random, AtomicInteger counted) {
    RandomOperations operations = new RandomOperations(name, random);
    return () ->
        operations.learn(
            switch (random.nextInt(8)) {
              case 0 -> kv.transact(operations.readsAndWrites());
              case 1 -> kv.compareAndSet(operations.compareAndSet());
              case 2 -> kv.call(count(counted));
              default -> kv.call(operations.next());
            });
  }

  /** Returns a put of a key that is never deleted. */
  private static Operation count(AtomicInteger counted) {
    return Operation.put("counted", Integer.toString(counted.incrementAndGet()));
  }

  /**
   * Returns the revisions that only slots have used, according to a watch. Each other one needs its
   * own successful call, so a second effect is found even if nobody has read it.
   */
  private static Set<Long> revisionsWithoutChanges(KvClient kv, Revision start, long lastChange) {
    Set<Long> revisions = new HashSet<>();
    LongStream.rangeClosed(start.next().value(), lastChange).forEach(revisions::add);
    try (WatchIterator changes =
        kv.watchIterator(KeyRange.all(), watch -> watch.startRevision(start.next()))) {
      while (revisions.contains(lastChange)) {
        changes.next(SurvivableFault.TIMEOUT).orElseThrow().events().stream()
            .filter(WatchEvent.Change.class::isInstance)
            .forEach(change -> revisions.remove(change.revision().value()));
      }
    }
    return revisions;
  }
}
