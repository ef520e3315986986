package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Holds an application's {@link Live} records, one per record type, and updates them together.
 * Thread-safe.
 */
public final class LiveRecords {
  private final ConfigurableEnvironment environment;
  private final PropertiesBinder binder;
  private final Map<Class<?>, LiveRecord<?>> records = new LinkedHashMap<>(); // guarded by this

  public LiveRecords(ConfigurableApplicationContext context) {
    this.environment = context.getEnvironment();
    this.binder = new PropertiesBinder(context);
  }

  PropertiesBinder binder() {
    return binder;
  }

  /** Returns the {@link Live} for a record type. The first call for a type binds the record. */
  @SuppressWarnings("unchecked") // each record is stored under its own type
  public synchronized <T extends Record> Live<T> of(Class<T> type) {
    return (Live<T>)
        records.computeIfAbsent(
            type, absent -> new LiveRecord<>(type, binder.bind(type, environment)));
  }

  /**
   * Binds all records from {@code next}. If all of them are valid, this method runs {@code commit},
   * replaces the records that have changed, and notifies their listeners.
   *
   * @param commit updates the application's environment to match {@code next}. It may throw to
   *     reject the update.
   * @throws EtcdConfigurationException if a record is invalid, in which case nothing has changed
   */
  public void update(ConfigurableEnvironment next, Runnable commit) {
    replace(next, commit).forEach(LiveRecord::notifyListeners);
  }

  private synchronized Set<LiveRecord<?>> replace(ConfigurableEnvironment next, Runnable commit) {
    Map<LiveRecord<?>, Record> changed = new LinkedHashMap<>();
    for (LiveRecord<?> live : records.values()) {
      Record bound = binder.bind(live.type(), next);
      if (!bound.equals(live.get())) {
        changed.put(live, bound);
      }
    }
    commit.run();
    changed.forEach(LiveRecord::set);
    return changed.keySet();
  }
}
