package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A local view of the registered service instances, which the client keeps up to date with a watch.
 * Get one from {@code ServiceRegistry.directory}, and call {@link #awaitLoaded} before the first
 * read. Thread-safe.
 *
 * <p>Reads send no request to etcd and never block. While etcd is unreachable, they return the last
 * known instances. If the codec cannot decode an entry, the directory skips that entry and logs one
 * warning.
 *
 * <p>Listeners run on the connection's executor. A slow listener skips intermediate values, and
 * receives only the latest value.
 *
 * @param <T> the type of each instance's value, such as an address
 */
public interface ServiceDirectory<T> extends AutoCloseable {
  /**
   * Returns the sorted names of all services that have at least one instance.
   *
   * @throws EtcdException if the directory is not loaded yet, or has ended, for example because it
   *     was closed
   */
  List<String> services();

  /**
   * Returns the value of each instance of a service by its ID, sorted by ID. The map is an
   * immutable snapshot, and is empty if the service has no instances.
   *
   * @throws EtcdException if the directory is not loaded yet, or has ended, for example because it
   *     was closed
   */
  Map<String, T> instances(String service);

  /**
   * Calls {@code listener} with the {@link #instances} of a service as soon as the directory is
   * loaded, and again after they have changed.
   */
  Subscription onChange(String service, Consumer<Map<String, T>> listener);

  /**
   * Calls {@code listener} with the names of the {@link #services} as soon as the directory is
   * loaded, and again whenever a service gains its first instance or loses its last instance.
   */
  Subscription onServicesChange(Consumer<List<String>> listener);

  /**
   * Returns whether the directory is loaded and up to date, and the latest failure if there is one.
   * Sends no request to etcd.
   */
  DirectoryStatus status();

  /**
   * Calls {@code listener} with the current status, and again within a second of each change. The
   * final call reports the state {@code ENDED}.
   */
  Subscription onStatusChange(Consumer<DirectoryStatus> listener);

  /**
   * Blocks until the directory has read the instances for the first time.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the timeout passes first; the
   *     message gives the reason, and the client keeps trying. With code {@code CANCELLED} if the
   *     thread is interrupted. If the directory has ended, with the code and the reason of that end
   */
  void awaitLoaded(Duration timeout);

  /** Stops watching the instances. Never blocks. */
  @Override
  void close();
}
