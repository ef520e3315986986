package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.lease.SelfHealingLease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Knows the addresses of all running instances of a service. */
public final class Registry implements WatchListener {
  private static final String PREFIX = "services/orders/";

  // The watch calls its listener one call at a time, so these two maps need no lock.
  private Map<String, String> known = new HashMap<>();
  private Map<String, String> pagesSoFar = new HashMap<>();

  private volatile Map<String, String> addresses = Map.of();
  private final CompletableFuture<WatchEnd> end = new CompletableFuture<>();

  /** Takes the endpoints, and the name and the address of this instance. */
  public static void main(String[] arguments) {
    Registry registry = new Registry();
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
        SelfHealingLease lease = etcd.leases().selfHealing(Duration.ofSeconds(10))) {
      lease.bind(PREFIX + arguments[1], arguments[2]);
      Watch watch = etcd.kv().watch(KeyRange.prefix(PREFIX), WatchOptions::currentFirst, registry);
      try (watch) {
        WatchEnd reason = registry.end.join(); // a real service does its work here
        throw new IllegalStateException("the registry is no longer up to date: " + reason);
      }
    }
  }

  /** Returns the address of each instance by its key. Any thread may call this. */
  public Map<String, String> addresses() {
    return addresses;
  }

  @Override
  public void onBatch(WatchBatch batch) {
    for (WatchEvent event : batch.events()) {
      if (event instanceof WatchEvent.Put put) {
        known.put(put.key().utf8(), put.value().utf8());
      } else if (event instanceof WatchEvent.Delete delete) {
        known.remove(delete.key().utf8());
      } else if (event instanceof WatchEvent.Resynced page) {
        add(page);
      }
    }
    if (!known.equals(addresses)) {
      addresses = Map.copyOf(known);
      System.out.println("instances: " + new TreeMap<>(addresses));
    }
  }

  private void add(WatchEvent.Resynced page) {
    if (page.isFirst()) {
      pagesSoFar = new HashMap<>(); // a resync may start over before its last page
    }
    for (KeyValue instance : page.kvs()) {
      pagesSoFar.put(instance.key().utf8(), instance.value().utf8());
    }
    if (page.isLast()) {
      known = pagesSoFar; // drops the instances that have left in the meantime
    }
  }

  @Override
  public void onEnd(WatchEnd reason) {
    end.complete(reason);
  }
}
