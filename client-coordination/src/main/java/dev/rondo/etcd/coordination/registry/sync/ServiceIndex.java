package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Groups the keys of a directory's cache by service. Each value is decoded only once, and a change
 * updates only the list of the affected service. Confined to the directory's task loop.
 */
final class ServiceIndex<T> {
  private static final Logger log = LoggerFactory.getLogger(ServiceIndex.class);

  private final RegistryContext<T> context;
  private final Codec<T> codec;
  private final TaskLoop tasks;
  private final Duration grace;
  private final ServiceLists<T> lists;
  private final Map<Bytes, KeyValue> known = new HashMap<>(); // latest version of each key
  private final Map<String, ServiceInstances<T>> services = new HashMap<>();
  private final Map<String, ServiceInstances<T>> changed = new TreeMap<>(); // by the current batch

  ServiceIndex(
      RegistryContext<T> context,
      Codec<T> codec,
      TaskLoop tasks,
      Duration grace,
      ServiceLists<T> lists) {
    this.context = context;
    this.codec = codec;
    this.tasks = tasks;
    this.grace = grace;
    this.lists = lists;
  }

  /** Indexes the initial contents of the cache. */
  void load(CacheSnapshot contents) {
    contents.map().values().forEach(this::put);
    endBatch(true);
  }

  void apply(CacheBatch batch) {
    for (CacheChange change : batch.changes()) {
      if (change instanceof CacheChange.Put put) {
        put(put.kv());
      } else {
        delete(change.key());
      }
    }
    endBatch(batch.isDifference());
  }

  private void put(KeyValue kv) {
    KeyValue before = known.put(kv.key(), kv);
    InstanceKey key = InstanceKey.parse(context.root(), kv.key()).orElse(null);
    if (key == null) {
      if (before == null) {
        log.warn(
            "skipping an entry of the registry whose key does not have the form service/id: {}."
                + " Store other data outside the registry's root prefix",
            KeyRange.key(kv.key()));
      }
    } else if (before == null
        || !before.value().equals(kv.value())
        || !before.lease().equals(kv.lease())) {
      decode(key, kv);
    } else if (kv.version() > before.version()) {
      change(key.service()).announceLeave(key.id());
    }
  }

  private void decode(InstanceKey key, KeyValue kv) {
    ServiceInstances<T> instances = change(key.service());
    try {
      instances.put(key.id(), kv.value(codec), kv.lease());
    } catch (DecodingException e) {
      skip(instances, key);
      log.warn(
          "skipping an entry of the registry: {}. Correct or delete the entry, or correct the"
              + " codec",
          e.reason(),
          RedactedException.forLog(e.thrown()));
    } catch (Error e) { // such as a parser's stack overflow; must not affect other entries
      skip(instances, key);
      log.warn(
          "skipping an entry of the registry: the codec threw {} for {}. Correct or delete the"
              + " entry, or correct the codec",
          e.getClass().getName(),
          KeyRange.key(kv.key()),
          RedactedException.forLog(e));
    }
  }

  private void skip(ServiceInstances<T> instances, InstanceKey key) {
    instances.skip(key.id());
    Calls.over(context.connection()).reportUndecodable();
  }

  private void delete(Bytes key) {
    known.remove(key);
    InstanceKey.parse(context.root(), key)
        .ifPresent(parts -> change(parts.service()).delete(parts.id()));
  }

  private ServiceInstances<T> change(String service) {
    ServiceInstances<T> instances =
        services.computeIfAbsent(
            service, name -> new ServiceInstances<>(tasks, grace, () -> publish(name)));
    changed.put(service, instances);
    return instances;
  }

  private void endBatch(boolean isAfterGap) {
    changed.values().forEach(instances -> instances.endBatch(isAfterGap));
    changed.keySet().forEach(this::publish);
    changed.clear();
  }

  private void publish(String service) {
    ServiceInstances<T> instances = services.get(service);
    Map<String, T> listed = instances == null ? Map.of() : instances.listed();
    if (listed.isEmpty()) {
      services.remove(service);
    }
    lists.set(service, listed);
  }
}
