package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.FaultSchedule;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients add elements to a set that is the value of one key, under a lock, while members fail and
 * sessions end in the middle of a change.
 */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(600)
class LockUnderFaultsTest {
  private static final int CLIENTS = 5;
  private static final String SET = "set";

  @Parameter EtcdBackend backend;

  private final List<Etcd> clients = new ArrayList<>();
  private final Set<String> added = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private EtcdCluster cluster;
  private volatile boolean isStopping;

  static long[] seeds() {
    return LongStream.rangeClosed(1, Lengths.of(2, 20)).toArray();
  }

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).partitionable().start();
    for (int i = 0; i < CLIENTS; i++) {
      PickPolicy policy = i % 2 == 0 ? PickPolicy.ROUND_ROBIN : PickPolicy.LEADER_FIRST;
      clients.add(Etcd.builder().endpoints(cluster.endpoints()).policy(policy).build());
    }
  }

  @AfterEach
  void stop() {
    if (cluster == null) {
      return; // skipped: this machine cannot partition etcd
    }
    isStopping = true;
    threads.shutdownNow();
    clients.forEach(Etcd::close);
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noUpdateIsLostAndOneHolderWritesAtATime(long seed) {
    Random random = new Random(seed);
    KvClient kv = clients.get(0).kv();
    Revision start = kv.put(SET, "").header().revision();
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      Random own = new Random(random.nextLong());
      running.add(CompletableFuture.runAsync(() -> run(client, own), threads));
    }

    FaultSchedule faults = new FaultSchedule(cluster, random);
    faults.run(Lengths.of(ofSeconds(10), ofSeconds(30)));
    cluster.awaitHealthy(ofSeconds(60));
    isStopping = true;
    running.forEach(CompletableFuture::join);

    Set<String> found = Stream.of(value(kv).split(" ", -1)).collect(toSet());
    System.out.printf("[figure] %s, seed %d: %d elements%n", backend, seed, added.size());
    assertThat(added).as("faults %s", faults.done()).isNotEmpty();
    assertThat(found).as("faults %s", faults.done()).containsAll(added);
    assertThat(holders(kv, start)).isSorted();
  }

  private void run(int client, Random random) {
    CoordinationClient coordination = clients.get(client).coordination();
    for (int i = 0; !isStopping; i++) {
      String element = client + "." + i;
      try (Session session = coordination.session(ofSeconds(3));
          HeldLock held = coordination.with(session).lock("lock").acquire(ofSeconds(20))) {
        KvClient kv = held.kv();
        String before = value(kv);
        if (random.nextInt(10) == 0) { // as if this process were frozen for a while
          session.close();
          Sleep.of(ofMillis(random.nextInt(500)));
        }
        kv.put(SET, before + " " + element, put -> put.prevKv());
        kv.put("holder", Long.toString(held.token()));
        added.add(element);
      } catch (EtcdException e) {
        // A write with an unknown outcome may come late, but not after the lock was released.
      }
    }
  }

  private static String value(KvClient kv) {
    return kv.get(SET).orElseThrow().value().utf8();
  }

  /** Returns the tokens of the lock's holders, in the order in which their writes were applied. */
  private static List<Long> holders(KvClient kv, Revision start) {
    long last = kv.get("holder").orElseThrow().modRevision().value();
    List<Long> tokens = new ArrayList<>();
    try (var changes =
        kv.watchIterator(KeyRange.key("holder"), options -> options.startRevision(start))) {
      while (true) {
        for (WatchEvent event : changes.next().events()) {
          if (event instanceof WatchEvent.Put put) {
            tokens.add(Long.parseLong(put.kv().value().utf8()));
          }
          if (event.revision().value() >= last) {
            return tokens;
          }
        }
      }
    }
  }
}
