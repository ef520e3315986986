package dev.rondo.etcd.integration.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.ProcessImage;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.RepeatingProxy;
import dev.rondo.etcd.testing.etcd.RepeatingProxy.FirstTry;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.history.Operation;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random exactly-once operations where the client is not alone: behind proxies, beside a copy
 * of itself, and across a restore. No call may fail, and all must be linearizable.
 */
@Timeout(600)
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
@FullRun.Scenarios
class SurroundingsHistoryTest {
  private static final int CLIENTS = 6;
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  @Parameter SharedCluster given;

  private final String namespace = "history-" + NAMESPACES.incrementAndGet() + "/";
  private final List<Connection> connections = new ArrayList<>();
  private EtcdCluster cluster;
  private KvClient direct;

  static Stream<SharedCluster> clusters() {
    return EtcdBackend.processes().stream()
        .map(backend -> new SharedCluster(backend, backend.cluster().members(3).start()));
  }

  @BeforeEach
  void connectDirectly() {
    cluster = given.cluster();
    cluster.awaitHealthy(SurvivableFault.TIMEOUT);
    direct = client(connect(cluster.endpoints()));
  }

  @AfterEach
  void close() {
    connections.forEach(Connection::close);
  }

  private Connection connect(List<String> endpoints) {
    Connection connection =
        Connection.builder()
            .endpoints(endpoints)
            .calls(call -> call.timeout(SurvivableFault.TIMEOUT))
            .exactlyOnce()
            .build();
    connections.add(connection);
    return connection;
  }

  private KvClient client(Connection connection) {
    return KvClient.over(connection).namespace(namespace);
  }

  private List<KvClient> clients(List<String> endpoints) {
    return Stream.generate(() -> client(connect(endpoints))).limit(CLIENTS).toList();
  }

  private static void run(List<Runnable> clients, int rounds, Runnable afterEach) {
    try (ClientRounds load = new ClientRounds(clients, 4)) {
      for (int round = 0; round < rounds; round++) {
        load.awaitRound();
        afterEach.run();
      }
    }
  }

  private void runWhileMembersAreKilled(RandomHistory history, String proxy, Random random) {
    try (ClientRounds load = new ClientRounds(history.clients(clients(List.of(proxy))), 4)) {
      for (var fault : List.of(SurvivableFault.FOLLOWER_KILLED, SurvivableFault.LEADER_KILLED)) {
        IntStream.range(0, 5).forEach(round -> load.awaitRound());
        fault.inflict(cluster, connections, load, random);
        cluster.awaitHealthy(SurvivableFault.TIMEOUT);
      }
    }
  }

  /** Repeats half of all transactions, and now and then lets the tries that are late arrive. */
  private static void repeatAtRandom(RepeatingProxy proxy, Random random) {
    List<FirstTry> repeats =
        List.of(FirstTry.RESPONSE_LOST, FirstTry.LATE, FirstTry.LATE_AND_RETRY_REFUSED);
    proxy.firstTries(
        txn -> {
          if (random.nextInt(10) == 0) {
            proxy.sendLateTries();
          }
          return random.nextBoolean()
              ? repeats.get(random.nextInt(repeats.size()))
              : FirstTry.ORDINARY;
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.rondo.etcd.testing.run.Lengths#seeds")
  void throughAProxyThatRepeatsCalls(long seed) {
    Random random = new Random(seed);
    RandomHistory history = new RandomHistory(direct, random);
    try (RepeatingProxy proxy = new RepeatingProxy(cluster.members())) {
      repeatAtRandom(proxy, new Random(seed));

      runWhileMembersAreKilled(history, proxy.endpoint(), random);
      proxy.sendLateTries();

      history.check(direct);
      close();
    }
  }

  @ParameterizedTest(name = "grpc_next_upstream {0}")
  @ValueSource(strings = {"off", "error timeout non_idempotent"})
  void throughNginx(String nextUpstream) {
    Random random = new Random(1);
    RandomHistory history = new RandomHistory(direct, random);
    try (Nginx nginx = Nginx.start(cluster, nextUpstream)) {
      runWhileMembersAreKilled(history, nginx.endpoint(), random);

      history.check(direct);
      close();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.rondo.etcd.testing.run.Lengths#seeds")
  void withATwinOfEachClient(long seed) {
    RandomHistory history = new RandomHistory(direct, new Random(seed));
    try (RepeatingProxy proxy = new RepeatingProxy(cluster.members())) {
      repeatAtRandom(proxy, new Random(seed));
      List<String> endpoints = List.of(proxy.endpoint());
      List<Connection> originals = Stream.generate(() -> connect(endpoints)).limit(3).toList();
      run(history.clients(originals.stream().map(this::client).toList()), 1, () -> {});

      for (int image = 0; image < 3; image++) {
        List<Connection> twins = originals.stream().map(each -> twinOf(each, endpoints)).toList();
        // This one ends without a write, and revokes the lease of its original's slots.
        Connection idle = twinOf(originals.get(image), endpoints);
        var all = Stream.concat(originals.stream(), twins.stream()).map(this::client).toList();
        run(history.clients(all), 2, idle::close);
        twins.forEach(Connection::close);
      }
      proxy.sendLateTries();

      history.check(direct);
      close();
    }
  }

  private Connection twinOf(Connection original, List<String> endpoints) {
    Connection twin = connect(endpoints);
    ProcessImage.copySlots(original, twin);
    return twin;
  }

  /**
   * The history begins with the backup. What was written between it and the restore is undone, but
   * each client has read that when its first transaction commits.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.rondo.etcd.testing.run.Lengths#seeds")
  void acrossARestore(long seed, @TempDir Path folder) {
    Random random = new Random(seed);
    List<KvClient> kvs = clients(cluster.endpoints());
    RandomHistory before = new RandomHistory(direct, random);
    run(before.clients(kvs), 2, () -> {});
    direct.put("key-0", "in the backup");
    RandomHistory history = new RandomHistory(direct, random);
    Path backup = cluster.backUp(folder.resolve("backup"));
    run(before.clients(kvs), 4, () -> {});
    direct.delete(KeyRange.prefix("key-"));

    CountDownLatch haveRead = new CountDownLatch(CLIENTS);
    CompletableFuture<Void> isDown = new CompletableFuture<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    var calls = new ArrayList<CompletableFuture<?>>();
    for (KvClient kv : kvs) {
      String name = "across-" + kvs.indexOf(kv);
      Operation read =
          random.nextBoolean() ? RandomOperations.everything() : Operation.get("key-0");
      var txn =
          new Operation.Txn(List.of(), List.of(read, Operation.put("key-9", name)), List.of());
      Runnable beforeCommit =
          () -> {
            haveRead.countDown();
            isDown.join();
          };
      calls.add(
          CompletableFuture.runAsync(
              () -> history.recorded(kv).transact(txn, beforeCommit), threads));
      calls.add(
          isDown.thenRunAsync(
              () -> history.recorded(kv).call(Operation.put("key-8", name + " put")), threads));
    }
    Polling.await("the reads", SurvivableFault.TIMEOUT, () -> haveRead.getCount() == 0);
    cluster.members().forEach(EtcdMember::kill);
    isDown.complete(null);
    cluster.restore(backup);
    calls.forEach(CompletableFuture::join);
    threads.shutdown();
    run(history.clients(kvs), 2, () -> {});

    history.check(direct);
  }
}
