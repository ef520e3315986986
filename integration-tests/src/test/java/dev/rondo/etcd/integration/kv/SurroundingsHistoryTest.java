package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.MemberRole.FOLLOWER;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.ProcessImage;
import dev.rondo.etcd.integration.rig.ClientRounds;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.RepeatingProxy;
import dev.rondo.etcd.testing.etcd.RepeatingProxy.FirstTry;
import dev.rondo.etcd.testing.fault.MemberRole;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random exactly-once operations where the client is not alone: behind proxies, beside a copy
 * of itself, and across a restore. No call may fail, and all must be linearizable.
 */
@Timeout(600)
@WithFaultRig
@FullRun.Scenarios
class SurroundingsHistoryTest {
  private static final int CLIENTS = 6;

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdCluster cluster;
  private String namespace;
  private KvClient direct;

  @BeforeEach
  void connectDirectly() {
    rig.requireAmong(EtcdBackend.processes());
    cluster = rig.start();
    namespace = rig.newPrefix();
    direct = client(connect(cluster.endpoints()));
  }

  private Connection connect(List<String> endpoints) {
    return rig.connect(builder -> Disturbance.surviving(builder).endpoints(endpoints)).connection();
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
        load.awaitRounds(1);
        afterEach.run();
      }
    }
  }

  private void runWhileMembersAreKilled(RandomHistory history, String proxy, Random random) {
    try (ClientRounds load =
        new ClientRounds(history.exactlyOnceClients(clients(List.of(proxy))), 4)) {
      for (MemberRole role : List.of(FOLLOWER, LEADER)) {
        load.awaitRounds(5);
        Disturbance.of(role, KILLED).inflict(rig, load, random);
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
  void exactlyOnceCallsAreLinearizableThroughAProxyThatRepeatsRequests(long seed) {
    Random random = new Random(seed);
    RandomHistory history = new RandomHistory(direct, random);
    try (RepeatingProxy proxy = new RepeatingProxy(cluster.members())) {
      repeatAtRandom(proxy, new Random(seed));

      runWhileMembersAreKilled(history, proxy.endpoint(), random);
      proxy.sendLateTries();

      history.check();
      rig.reset(); // closes the clients before their proxy
    }
  }

  @ParameterizedTest(name = "grpc_next_upstream {0}")
  @ValueSource(strings = {"off", "error timeout non_idempotent"})
  void exactlyOnceCallsAreLinearizableThroughNginx(String nextUpstream) {
    Random random = new Random(1);
    RandomHistory history = new RandomHistory(direct, random);
    try (Nginx nginx = Nginx.start(cluster, nextUpstream)) {
      runWhileMembersAreKilled(history, nginx.endpoint(), random);

      history.check();
      rig.reset(); // closes the clients before their proxy
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.rondo.etcd.testing.run.Lengths#seeds")
  void exactlyOnceCallsAreLinearizableWhenEachClientIsCloned(long seed) {
    RandomHistory history = new RandomHistory(direct, new Random(seed));
    try (RepeatingProxy proxy = new RepeatingProxy(cluster.members())) {
      repeatAtRandom(proxy, new Random(seed));
      List<String> endpoints = List.of(proxy.endpoint());
      List<Connection> originals = Stream.generate(() -> connect(endpoints)).limit(3).toList();
      run(history.exactlyOnceClients(originals.stream().map(this::client).toList()), 1, () -> {});

      for (int image = 0; image < 3; image++) {
        List<Connection> twins = originals.stream().map(each -> twinOf(each, endpoints)).toList();
        // This one ends without a write, and revokes the lease of its original's slots.
        Connection idle = twinOf(originals.get(image), endpoints);
        var all = Stream.concat(originals.stream(), twins.stream()).map(this::client).toList();
        run(history.exactlyOnceClients(all), 2, idle::close);
        twins.forEach(Connection::close);
      }
      proxy.sendLateTries();

      history.check();
      rig.reset(); // closes the clients before their proxy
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
  void exactlyOnceCallsAreLinearizableAcrossARestore(long seed, @TempDir Path folder) {
    Random random = new Random(seed);
    List<KvClient> kvs = clients(cluster.endpoints());
    RandomHistory before = new RandomHistory(direct, random);
    run(before.exactlyOnceClients(kvs), 2, () -> {});
    direct.put("key-0", "in the backup");
    RandomHistory history = new RandomHistory(direct, random);
    Path backup = cluster.backUp(folder.resolve("backup"));
    run(before.exactlyOnceClients(kvs), 4, () -> {});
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
    Polling.await("the reads", Disturbance.TIMEOUT, () -> haveRead.getCount() == 0);
    cluster.members().forEach(EtcdMember::kill);
    isDown.complete(null);
    cluster.restore(backup);
    calls.forEach(CompletableFuture::join);
    threads.shutdown();
    run(history.exactlyOnceClients(kvs), 2, () -> {});

    history.check();
  }
}
