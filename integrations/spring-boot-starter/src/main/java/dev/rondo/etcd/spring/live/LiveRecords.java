package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.threads.ConfigThreads;
import dev.rondo.etcd.spring.threads.IsolatedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Holds an application's {@link Live} records, one per record type, and updates them together.
 * Thread-safe.
 */
public final class LiveRecords {
  /** The wait for a listener is no longer halved once it has become this short. */
  private static final Duration MIN_WAIT = Duration.ofMillis(50);

  private final ConfigurableEnvironment environment;
  private final PropertiesBinder binder;
  private final Map<Class<?>, LiveRecord<?>> records = new LinkedHashMap<>(); // guarded by this
  private final ConfigThreads threads = new ConfigThreads();
  private final Object notifying = new Object(); // held while listeners are being called

  /** The records whose listeners have not been called since the record changed. */
  private final Set<LiveRecord<?>> unannounced = new LinkedHashSet<>(); // guarded by itself

  public LiveRecords(ConfigurableApplicationContext context) {
    this.environment = context.getEnvironment();
    this.binder = new PropertiesBinder(context);
  }

  /** Returns the threads on which the application's configuration changes are applied. */
  public ConfigThreads threads() {
    return threads;
  }

  PropertiesBinder binder() {
    return binder;
  }

  /** Returns the {@link Live} for a record type. The first call for a type binds the record. */
  @SuppressWarnings("unchecked") // each record is stored under its own type
  public synchronized <T extends Record> Live<T> of(Class<T> type) {
    return (Live<T>)
        records.computeIfAbsent(
            type, absent -> new LiveRecord<>(type, binder.bind(type, environment), threads));
  }

  /**
   * Binds all records from {@code next}. If all of them are valid, this method runs {@code commit}
   * and replaces the records that have changed. Call {@link #notifyListeners} afterwards.
   *
   * @param commit updates the application's environment to match {@code next}. It may throw to
   *     reject the update.
   * @throws EtcdConfigurationException if a record is invalid, in which case nothing has changed
   */
  public synchronized void update(ConfigurableEnvironment next, Runnable commit) {
    Map<LiveRecord<?>, Record> changed = new LinkedHashMap<>();
    for (LiveRecord<?> live : records.values()) {
      Record bound = binder.bind(live.type(), next);
      if (!bound.equals(live.get())) {
        changed.put(live, bound);
      }
    }
    commit.run();
    changed.forEach(LiveRecord::set);
    synchronized (unannounced) {
      unannounced.addAll(changed.keySet());
    }
  }

  /**
   * Calls the listeners of the records that have changed, one after the other. Listeners that take
   * long continue in the background.
   */
  public void notifyListeners() {
    synchronized (unannounced) {
      if (unannounced.isEmpty()) {
        return;
      }
    }
    synchronized (notifying) {
      threads.stalls().watch("the notification of all listeners", this::callListeners);
    }
  }

  /**
   * Halves the wait after each listener that takes too long. Many listeners may block for the same
   * reason, and together they must not hold up the next change for minutes.
   */
  private void callListeners() {
    List<IsolatedTask> calls = new ArrayList<>();
    synchronized (unannounced) {
      unannounced.forEach(record -> calls.addAll(record.listenerCalls()));
      unannounced.clear();
    }
    Duration wait = IsolatedTask.MAX_WAIT;
    for (IsolatedTask call : calls) {
      boolean hasTimedOut = call.run(wait);
      if (hasTimedOut && wait.compareTo(MIN_WAIT) > 0) {
        wait = wait.dividedBy(2);
      }
    }
  }
}
