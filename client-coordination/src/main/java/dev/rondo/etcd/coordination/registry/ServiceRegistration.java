package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The registration of one instance of a service. It is a desired state: the client works in the
 * background until etcd has the latest value, and again after each outage, lost lease or deleted
 * key. Safe for use by many threads.
 *
 * @param <T> the type of the value that callers see, such as an address
 */
public interface ServiceRegistration<T> extends AutoCloseable {
  /**
   * Replaces the value, without blocking. Of several values that wait, only the latest is written.
   *
   * @throws IllegalStateException if the instance is leaving or has left
   */
  void update(T value);

  /** Returns where the registration stands, without a call to the cluster. */
  RegistrationStatus status();

  /**
   * Calls {@code listener} with the current status, and again after it has changed. The listener
   * runs on the connection's executor. If it is slow, it receives only the latest status.
   */
  Subscription onStatusChange(Consumer<RegistrationStatus> listener);

  /**
   * Waits until etcd has the latest value. Directories show it a moment later.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} and the reason if that takes longer
   *     than the timeout, while the client keeps trying; {@code CLOSED} if the registration has
   *     ended; or {@code CANCELLED} if the thread is interrupted
   */
  void awaitRegistered(Duration timeout);

  /**
   * Removes the instance, without blocking. The client keeps trying until that succeeds or the
   * connection is closed.
   */
  void leave();

  /**
   * Does the same as {@link #leave}, and waits for etcd's confirmation for as long as a call may
   * take. It treats interrupts as {@link dev.rondo.etcd.lease.LeaseHandle#close()} does. Throws
   * nothing: {@link #status} says whether the instance has left, and a warning is logged if it has
   * not.
   */
  @Override
  void close();
}
