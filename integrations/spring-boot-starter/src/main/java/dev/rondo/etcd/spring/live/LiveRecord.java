package dev.rondo.etcd.spring.live;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.threads.ConfigThreads;
import dev.rondo.etcd.spring.threads.IsolatedTask;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Live}. It holds the current record of one type, and the listeners
 * for that record.
 */
final class LiveRecord<T extends Record> implements Live<T> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveRecord.class);

  private final Class<T> type;
  private final ConfigThreads threads;
  private final List<Registration> listeners = new CopyOnWriteArrayList<>();
  private volatile T current;

  LiveRecord(Class<T> type, T first, ConfigThreads threads) {
    this.type = type;
    this.threads = threads;
    this.current = first;
  }

  @Override
  public T get() {
    return current;
  }

  @Override
  public Subscription onChange(Consumer<? super T> listener) {
    var registration = new Registration(requireNonNull(listener, "listener"));
    listeners.add(registration);
    return registration;
  }

  Class<T> type() {
    return type;
  }

  void set(Record next) {
    current = type.cast(next);
  }

  /** Returns a task for each listener, which calls that listener with the latest record. */
  List<IsolatedTask> listenerCalls() {
    return listeners.stream().map(registration -> registration.task).toList();
  }

  @Override
  public String toString() {
    return "Live[" + type.getName() + "]";
  }

  private final class Registration implements Subscription {
    private final Consumer<? super T> listener;
    private final IsolatedTask task =
        new IsolatedTask(threads, "rondo-config-listener", this::callIfChanged);
    private @Nullable T delivered; // used only by the task

    Registration(Consumer<? super T> listener) {
      this.listener = listener;
    }

    private void callIfChanged() {
      try {
        T latest = current;
        // An earlier listener may have unsubscribed this one. And while this listener was blocked,
        // the record may have changed and then changed back.
        if (listeners.contains(this) && !latest.equals(delivered)) {
          delivered = latest;
          threads.stalls().watch("a listener of " + LiveRecord.this, () -> listener.accept(latest));
        }
      } catch (Throwable thrown) {
        LOG.warn(
            "A listener of {} has failed. The new record is in effect regardless; use"
                + " the stack trace to correct the listener",
            LiveRecord.this,
            RedactedException.forLog(thrown));
      }
    }

    @Override
    public void close() {
      listeners.remove(this);
    }
  }
}
