package dev.rondo.etcd.spring.live;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.spring.Live;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Live}. It holds the current record of one type, and the listeners
 * for that record.
 */
final class LiveRecord<T extends Record> implements Live<T> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveRecord.class);

  private final Class<T> type;
  private final List<Registration> listeners = new CopyOnWriteArrayList<>();
  private volatile T current;

  LiveRecord(Class<T> type, T first) {
    this.type = type;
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

  void notifyListeners() {
    listeners.forEach(Registration::call);
  }

  @Override
  public String toString() {
    return "Live[" + type.getName() + "]";
  }

  private final class Registration implements Subscription {
    private final Consumer<? super T> listener;

    Registration(Consumer<? super T> listener) {
      this.listener = listener;
    }

    void call() {
      try {
        if (listeners.contains(this)) { // an earlier listener may have unsubscribed this one
          listener.accept(current);
        }
      } catch (Throwable thrown) {
        LOG.warn(
            "A listener of {} has failed. The new record is in effect regardless; use"
                + " the stack trace to correct the listener",
            LiveRecord.this,
            thrown);
      }
    }

    @Override
    public void close() {
      listeners.remove(this);
    }
  }
}
