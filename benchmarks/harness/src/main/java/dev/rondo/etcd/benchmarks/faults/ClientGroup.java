package dev.rondo.etcd.benchmarks.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Some clients with the same endpoints. Not thread-safe. */
public final class ClientGroup {
  /** The key that the clients watch. */
  public static final String WATCHED_KEY = "watched";

  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration TTL = Duration.ofSeconds(5);

  private final String name;
  private final ClientAccess access;
  private final GroupClient.GroupClientFactory factory;
  private final Queue<GroupClient> clients = new ConcurrentLinkedQueue<>(); // newcomers add to it
  private final Queue<String> heard = new ConcurrentLinkedQueue<>();
  private final List<FaultCallers> callers = new ArrayList<>();
  private final List<FutureTask<TimedCall>> newcomers = new ArrayList<>();
  private final List<PacedCalls> paced = new ArrayList<>();
  private int keptLeases;

  ClientGroup(String name, ClientAccess access, GroupClient.GroupClientFactory factory) {
    this.name = name;
    this.access = access;
    this.factory = factory;
  }

  /** Returns the prefix of the keys that the leases of a group keep. */
  public static String leases(String group) {
    return "leases/" + group + "/";
  }

  /** Returns the prefix of the names of its locks. */
  public static String locks(String group) {
    return "locks/" + group + "/";
  }

  /**
   * Opens {@code count} clients that read and write, as many that watch, and as many that hold a
   * lease and a lock. Those of one role come in a row, so that a round robin spreads them.
   */
  void work(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      FaultTarget calls = open().calls();
      calls.read(WATCHED_KEY); // so that it connects before the next client
      callers.add(
          FaultCallers.start(
              calls,
              "calls/" + name + "/" + i,
              /* readers= */ 1,
              /* writers= */ 1,
              nextTurn(i, count),
              PAUSE.toMillis(),
              /* isSerializable= */ false));
    }
    for (int i = 0; i < count; i++) {
      GroupClient holder = open();
      holder.keep(leases(name) + i, TTL);
      holder.hold(locks(name) + i, TTL);
    }
    for (int i = 0; i < count; i++) {
      watch(open(), i);
    }
  }

  /**
   * Spreads the callers of a group over the pause. If they called together, the longest call would
   * depend on how long before that moment a fault begins.
   */
  private static long nextTurn(int caller, int callers) {
    long now = System.nanoTime();
    long pause = PAUSE.toNanos();
    return now + Math.floorMod(pause * caller / callers - now, pause);
  }

  /** Opens {@code count} clients that read once, and then only watch. */
  void idle(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      GroupClient client = open();
      client.calls().read(WATCHED_KEY);
      watch(client, i);
    }
  }

  /** Gives each client one more lease. */
  void keep(Duration ttl) throws Exception {
    for (GroupClient client : clients) {
      client.keep(leases(name) + keptLeases++, ttl);
    }
  }

  /** Gives each client a lock and a watch. */
  void holdAndWatch(Duration ttl) throws Exception {
    int number = 0;
    for (GroupClient client : clients) {
      client.hold(locks(name) + number, ttl);
      watch(client, number++);
    }
  }

  /** Starts a call after each {@code interval}, until {@link #stop}. The clients take turns. */
  void pace(TimedCall.CalledOperation operation, Duration interval) {
    List<FaultTarget> targets = clients.stream().map(GroupClient::calls).toList();
    paced.add(PacedCalls.start(targets, operation, interval));
  }

  /** Opens {@code count} clients that make no call yet. */
  void open(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      open();
    }
  }

  private GroupClient open() throws Exception {
    GroupClient client = factory.open(access);
    clients.add(client);
    return client;
  }

  private void watch(GroupClient client, int number) throws Exception {
    client
        .calls()
        .watch(WATCHED_KEY, value -> heard.add(number + " " + System.nanoTime() + " " + value));
  }

  /** Opens a client that reads once, and does not wait for it. */
  void addNewcomer() {
    int number = newcomers.size();
    FutureTask<TimedCall> newcomer = new FutureTask<>(() -> firstRead(number));
    newcomers.add(newcomer);
    new Thread(newcomer, "newcomer-" + number).start();
  }

  private TimedCall firstRead(int number) {
    long start = System.nanoTime();
    long member = 0;
    TimedCall.TimedCallEnd ending = TimedCall.TimedCallEnd.SUCCEEDED;
    try {
      member = open().calls().read(WATCHED_KEY);
    } catch (Exception e) {
      ending = TimedCall.TimedCallEnd.FAILED;
    }
    return new TimedCall(
        TimedCall.CalledOperation.READ, number, start, System.nanoTime(), member, ending);
  }

  /** Waits for the newcomers, and returns their reads. Each began before its client was built. */
  List<TimedCall> firstReads() throws ExecutionException, InterruptedException {
    List<TimedCall> reads = new ArrayList<>();
    for (FutureTask<TimedCall> newcomer : newcomers) {
      reads.add(newcomer.get());
    }
    return reads;
  }

  List<String> heard() {
    return List.copyOf(heard);
  }

  /** Stops the callers, and returns all their calls. */
  List<TimedCall> stop() throws InterruptedException {
    List<TimedCall> calls = new ArrayList<>();
    for (FaultCallers each : callers) {
      calls.addAll(each.stop());
    }
    for (PacedCalls each : paced) {
      calls.addAll(each.stop());
    }
    return calls;
  }

  List<String> lastFailures() {
    return callers.stream().map(FaultCallers::lastFailures).toList();
  }

  void close() {
    clients.forEach(GroupClient::close);
  }
}
