package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.benchmarks.instances.FleetWorkload;
import dev.rondo.etcd.cluster.auth.AuthClient;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The administrator of a cluster, which is a Rondo client whatever the fleet uses. It creates the
 * role and the configuration of the fleet, and watches the registrations. Thread-safe.
 */
final class FleetOperator implements AutoCloseable {
  /** The name, the password and the role of the administrator. */
  static final String ROOT = "root";

  private static final int SETTINGS = 20;
  private static final int MAX_READ_PAUSE_MILLIS = 20;
  private static final String VALUE = "v".repeat(100);
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(5);

  private final Etcd etcd;
  private final Set<Bytes> registered = ConcurrentHashMap.newKeySet();
  private final AtomicInteger losses = new AtomicInteger();

  FleetOperator(List<String> endpoints) {
    etcd = Etcd.builder().endpoints(endpoints).user(ROOT, ROOT).build();
    enableLogins(etcd.auth());
    for (int i = 0; i < SETTINGS; i++) {
      etcd.kv().put(FleetWorkload.CONFIG + i, VALUE);
    }
    mark(FleetPhase.START);
    etcd.kv()
        .watch(KeyRange.prefix(FleetWorkload.INSTANCES), batch -> batch.forEachEvent(this::count));
  }

  private static void enableLogins(AuthClient auth) {
    String role = FleetWorkload.SERVICE;
    auth.addRole(role);
    auth.grantPermission(role, Permission.read(KeyRange.prefix(FleetWorkload.CONFIG)));
    auth.grantPermission(role, Permission.readWrite(KeyRange.prefix(FleetWorkload.INSTANCES)));
    auth.addUser(FleetWorkload.USER, FleetWorkload.USER);
    auth.grantRole(FleetWorkload.USER, role);
    auth.addUser(ROOT, ROOT);
    auth.grantRole(ROOT, ROOT);
    auth.enable();
  }

  private void count(WatchEvent event) {
    if (event instanceof WatchEvent.Put put) {
      registered.add(put.kv().key());
    } else if (event instanceof WatchEvent.Delete expiry) {
      registered.remove(expiry.key());
      losses.incrementAndGet();
    }
  }

  /** Writes the name of a phase to the marker, as soon as the cluster accepts that. */
  void mark(FleetPhase phase) {
    etcd.kv()
        .with(call -> call.idempotent(true).timeout(WRITE_LIMIT))
        .put(FleetWorkload.MARKER, phase.name());
  }

  /**
   * Makes linearizable reads with random pauses, so that they meet every part of a second equally
   * often. Returns their durations in milliseconds, in ascending order.
   */
  List<Double> readFor(Duration time) throws InterruptedException {
    List<Double> durations = new ArrayList<>();
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
      Thread.sleep(ThreadLocalRandom.current().nextInt(MAX_READ_PAUSE_MILLIS));
      long start = System.nanoTime();
      etcd.kv().get(FleetWorkload.MARKER);
      durations.add((System.nanoTime() - start) / 1e6);
    }
    return durations.stream().sorted().toList();
  }

  int registrations() {
    return registered.size();
  }

  /** Returns how many registrations have expired since the previous call. */
  int takeLosses() {
    return losses.getAndSet(0);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
