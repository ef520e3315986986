package dev.rondo.etcd.spring;

import dev.rondo.etcd.api.Subscription;
import java.util.function.Consumer;

/**
 * A holder for a {@code @ConfigurationProperties} record that is updated when the configuration in
 * etcd changes. Inject it with the record's class as the type argument. Thread-safe.
 *
 * <pre>{@code
 * Orders(Live<Limits> limits) {
 *   int allowed = limits.get().maxItems();
 * }
 * }</pre>
 *
 * <p>The record is bound from all property sources of the application, not only from etcd. Its
 * values from etcd all come from a single revision, and the record is replaced as a whole, so it
 * never reflects only part of an etcd transaction. If the record cannot be bound or fails
 * validation, the starter rejects the new revision and keeps the last valid record.
 *
 * <p>A Spring Cloud refresh also updates the record. Without {@code spring.config.import=etcd:},
 * the record never changes.
 *
 * @param <T> a record class annotated with {@code @ConfigurationProperties}. It does not have to be
 *     registered as a bean.
 */
public interface Live<T extends Record> {
  /**
   * Returns the current record, without contacting etcd or taking a lock. Two calls may return
   * records from different revisions, so call this method once for each unit of work, such as a
   * request.
   */
  T get();

  /**
   * Adds a listener that is called with each new record, unless the new record equals the previous
   * one. If a listener throws an exception, the starter logs it without its message, which may
   * quote a value.
   *
   * <p>Listeners run one after the other on the starter's threads. If a listener takes more than
   * two seconds, other listeners and later changes no longer wait for it. A listener never runs
   * concurrently with itself: when a slow listener returns, it is called with the latest record,
   * and skips the records in between.
   *
   * @return a subscription that removes the listener when it is closed
   */
  Subscription onChange(Consumer<? super T> listener);
}
