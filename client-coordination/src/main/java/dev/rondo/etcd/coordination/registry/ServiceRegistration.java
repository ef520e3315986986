package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The registration of one service instance, as returned by {@code ServiceRegistry.register}. Keep
 * it open for as long as the instance serves requests. Thread-safe.
 *
 * <p>A registration records the state that you want, and the client brings etcd into that state in
 * the background. The client retries until etcd has the latest value, and restores the entry after
 * an outage, a lost lease or a deleted key.
 *
 * @param <T> the type of the value that callers see, such as an address
 */
public interface ServiceRegistration<T> extends AutoCloseable {
  /**
   * Replaces the instance's value, without blocking. If several updates are waiting to be written,
   * the client writes only the latest value.
   *
   * @throws IllegalStateException if the instance is leaving or has left
   */
  void update(T value);

  /** Returns the current status of the registration. Sends no request to etcd. */
  RegistrationStatus status();

  /**
   * Calls {@code listener} with the current status, and again after each change. The listener runs
   * on the connection's executor. A slow listener skips intermediate changes, and receives only the
   * latest status.
   */
  Subscription onStatusChange(Consumer<RegistrationStatus> listener);

  /**
   * Blocks until etcd has stored the latest value. Directories show the value a moment later.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the timeout passes first; the
   *     message gives the reason, and the client keeps trying. With code {@code CLOSED} if the
   *     instance is leaving or has left, or the connection was closed. With code {@code CANCELLED}
   *     if the thread is interrupted
   */
  void awaitRegistered(Duration timeout);

  /**
   * Removes the instance from the registry, without blocking. The client keeps trying until the
   * removal succeeds or the connection is closed.
   */
  void leave();

  /**
   * Removes the instance like {@link #leave}, and waits for etcd's confirmation for at most the
   * call timeout. Interrupts are handled as described in {@link
   * dev.rondo.etcd.lease.LeaseHandle#close()}.
   *
   * <p>This method throws no exception. If the instance has not left in time, the client logs a
   * warning. Use {@link #status} to check whether it has left.
   */
  @Override
  void close();
}
