package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Some clients with the same endpoints and the same size of values. Not thread-safe. */
public final class ClientGroup {
  private final String name;
  private final int valueBytes;
  private final ClientAccess access;
  private final FaultTarget.FaultTargetFactory factory;
  private final List<FaultTarget> clients = new CopyOnWriteArrayList<>(); // newcomers add to it
  private final Queue<String> heard = new ConcurrentLinkedQueue<>();
  private final FaultCallers callers = new FaultCallers();
  private int keptLeases;

  ClientGroup(
      String name, int valueBytes, ClientAccess access, FaultTarget.FaultTargetFactory factory) {
    this.name = name;
    this.valueBytes = valueBytes;
    this.access = access;
    this.factory = factory;
  }

  /** Returns the key that the groups with such values read and watch. */
  public static String sharedKey(int valueBytes) {
    return "shared/" + valueBytes;
  }

  /** Returns the prefix of the keys that a group writes. */
  public static String writes(String group) {
    return "writes/" + group + "/";
  }

  /** Returns the prefix of the keys that its leases keep. */
  public static String leases(String group) {
    return "leases/" + group + "/";
  }

  /** Returns the prefix of the names of its locks. */
  public static String locks(String group) {
    return "locks/" + group + "/";
  }

  /**
   * Opens clients that make no call yet. Each has another endpoint first, which some libraries
   * prefer.
   */
  void open(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      List<String> endpoints = new ArrayList<>(access.endpoints());
      Collections.rotate(endpoints, i);
      clients.add(
          factory.open(
              new ClientAccess(endpoints, access.dnsServer(), access.user(), access.ca())));
    }
  }

  /** Lets each client read once, and returns the members that responded. */
  List<Long> connect() throws Exception {
    List<Long> members = new ArrayList<>();
    for (FaultTarget client : clients) {
      members.add(client.read(sharedKey(valueBytes), /* isSerializable= */ false).get());
    }
    return members;
  }

  /** Gives each client one more lease. */
  void keep(Duration ttl) throws Exception {
    for (FaultTarget client : clients) {
      client.keep(leases(name) + keptLeases++, ttl);
    }
  }

  /** Gives each client a lock. */
  void hold(Duration ttl) throws Exception {
    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).hold(locks(name) + i, ttl);
    }
  }

  /** Gives each client a watch. Spaces at the end of a value only fill it up. */
  void watch() throws Exception {
    for (int i = 0; i < clients.size(); i++) {
      int client = i;
      clients
          .get(i)
          .watch(
              sharedKey(valueBytes),
              value -> heard.add(client + " " + System.nanoTime() + " " + value.split(" ", 2)[0]));
    }
  }

  /** Starts calls, in which the clients take turns. */
  void call(CalledOperation operation, CallPace pace) {
    AtomicInteger started = new AtomicInteger();
    String value = "v".repeat(valueBytes);
    callers.repeat(
        operation,
        pace,
        () -> {
          int number = started.getAndIncrement();
          FaultTarget client = clients.get(number % clients.size());
          return operation == CalledOperation.WRITE
              ? client.write(writes(name) + number, value)
              : client.read(sharedKey(valueBytes), operation == CalledOperation.SERIALIZABLE_READ);
        });
  }

  /** Opens a client that reads once, and does not wait for it. The read counts from now. */
  void addNewcomer() {
    callers.once(
        CalledOperation.READ,
        () -> {
          FaultTarget client = factory.open(access);
          clients.add(client);
          return client.read(sharedKey(valueBytes), /* isSerializable= */ false);
        });
  }

  List<String> heard() {
    return List.copyOf(heard);
  }

  FaultCallers callers() {
    return callers;
  }

  void close() {
    var unused = callers.stop();
    clients.forEach(FaultTarget::close);
  }
}
