package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A local copy of the registered instances, which a watch keeps up to date. Reads make no call and
 * never block. While etcd is away, they return the last lists. Safe for use by many threads.
 *
 * <p>An entry that the codec refuses is skipped, with one warning in the log.
 *
 * <p>Listeners run on the connection's executor. One that is slow receives only the latest value.
 *
 * @param <T> the type of the instances' values
 */
public interface ServiceDirectory<T> extends AutoCloseable {
  /**
   * Returns the names of the services that have instances, in order.
   *
   * @throws EtcdException if the directory is not loaded yet, or has ended
   */
  List<String> services();

  /**
   * Returns the values of a service's instances, ordered by their ids; empty if there are none. The
   * map never changes.
   *
   * @throws EtcdException if the directory is not loaded yet, or has ended
   */
  Map<String, T> instances(String service);

  /**
   * Calls {@code listener} with the {@link #instances} of a service as soon as the directory is
   * loaded, and again after they have changed.
   */
  Subscription onChange(String service, Consumer<Map<String, T>> listener);

  /**
   * Calls {@code listener} with the names of the {@link #services} as soon as the directory is
   * loaded, and again after a service has got its first instance or lost its last.
   */
  default Subscription onServicesChange(Consumer<List<String>> listener) {
    throw new UnsupportedOperationException("onServicesChange");
  }

  /** Returns where the directory stands. */
  DirectoryStatus status();

  /**
   * Calls {@code listener} with the current status, and again within a second after it has changed.
   * The last call has the state {@code ENDED}.
   */
  Subscription onStatusChange(Consumer<DirectoryStatus> listener);

  /**
   * Waits until the instances were read for the first time.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} and the reason if that takes longer
   *     than the timeout, while the client keeps trying; {@code CANCELLED} if the thread is
   *     interrupted; or with the reason why the directory has ended
   */
  void awaitLoaded(Duration timeout);

  /** Stops following the instances. Never blocks. */
  @Override
  void close();
}
