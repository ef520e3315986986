package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Readers, writers, watchers, lease holders and idle clients. Each has a connection and a token of
 * its own, so that none is helped by what another one notices.
 */
final class ClientFleet implements AutoCloseable {
  private static final String KEY = "a/watched";
  private static final Duration TTL = Duration.ofSeconds(30);

  private final ScheduledThreadPoolExecutor callers = new ScheduledThreadPoolExecutor(0);
  private final List<Etcd> clients = new ArrayList<>();
  private final List<Etcd> idle = new ArrayList<>();
  private final Map<String, Etcd> holders = new HashMap<>();
  private final Map<String, KeptLease> leases = new HashMap<>();
  private final List<String> names = new ArrayList<>();
  private final Set<String> waiting = ConcurrentHashMap.newKeySet(); // names without a success
  private volatile String awaitedValue = "";
  private long renewalsFrom = System.nanoTime();

  /** Adds one client for each role. */
  void add(String group, Supplier<Etcd> newClient) {
    callers.setCorePoolSize(callers.getCorePoolSize() + 2);
    addCaller(group + ": reader", connect(newClient).kv(), kv -> kv.get(KEY));
    addCaller(group + ": writer", connect(newClient).kv(), kv -> kv.put("a/written", "value"));
    addWatcher(group + ": watcher", connect(newClient).kv());
    holders.put(group + ": holder", connect(newClient));
    idle.add(connect(newClient));
  }

  private Etcd connect(Supplier<Etcd> newClient) {
    Etcd etcd = newClient.get();
    clients.add(etcd);
    etcd.kv().get(KEY); // logs in
    return etcd;
  }

  private void addCaller(String name, KvClient kv, Consumer<KvClient> call) {
    names.add(name);
    Runnable once =
        () -> {
          try {
            call.accept(kv);
            waiting.remove(name);
          } catch (EtcdException e) {
            // the caller goes on, and the fleet waits for its next success
          }
        };
    var unused = callers.scheduleWithFixedDelay(once, 0, 500, TimeUnit.MILLISECONDS);
  }

  private void addWatcher(String name, KvClient kv) {
    names.add(name);
    kv.watch(
        KeyRange.key(KEY),
        options -> options.resyncWhenCompacted(),
        batch -> {
          if (batch.events().stream()
              .flatMap(ClientFleet::keys)
              .anyMatch(key -> key.value().utf8().equals(awaitedValue))) {
            waiting.remove(name);
          }
        });
  }

  private static Stream<KeyValue> keys(WatchEvent event) {
    if (event instanceof WatchEvent.Resynced resynced) {
      return resynced.kvs().stream();
    }
    return event instanceof WatchEvent.Put put ? Stream.of(put.kv()) : Stream.empty();
  }

  /** Gives each holder its lease, so that all renewals are due at about the same time. */
  void keepLeases() {
    holders.forEach((name, etcd) -> leases.put(name, etcd.leases().keep(TTL)));
  }

  /** Waits, during an outage, until each holder tries to renew its lease. */
  void awaitRenewalsDue() {
    for (KeptLease lease : leases.values()) {
      await().until(() -> lease.status().remaining().compareTo(TTL.dividedBy(2)) < 0);
    }
  }

  /** Marks the moment after which {@link #awaitWorking} requires a renewal of each lease. */
  void requireRenewals() {
    renewalsFrom = System.nanoTime();
  }

  private Set<String> stuck() {
    Set<String> stuck = new TreeSet<>(waiting);
    Duration withoutRenewal = TTL.minusNanos(System.nanoTime() - renewalsFrom);
    leases.forEach(
        (name, lease) -> {
          if (!lease.isAlive() || lease.status().remaining().compareTo(withoutRenewal) <= 0) {
            stuck.add(name);
          }
        });
    return stuck;
  }

  /** Waits for a new call, event or renewal of each client. No lease may be lost. */
  void awaitWorking(Guarded guarded) {
    awaitedValue = UUID.randomUUID().toString();
    waiting.addAll(names);
    // With the default timeout, these reads would be a time limit even in a run that is not timed.
    var firstReads =
        idle.stream()
            .map(etcd -> etcd.kv().with(call -> call.timeout(PATIENCE)).async().get(KEY))
            .toList();
    try (Etcd root = guarded.root()) {
      root.kv().with(call -> call.idempotent(true)).put(KEY, awaitedValue);
    }

    await().untilAsserted(() -> assertThat(stuck()).as("stuck clients").isEmpty());
    firstReads.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    callers.shutdownNow();
    leases.values().forEach(KeptLease::release);
    clients.forEach(Etcd::close);
  }
}
