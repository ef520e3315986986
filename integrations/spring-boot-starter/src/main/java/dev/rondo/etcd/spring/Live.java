package dev.rondo.etcd.spring;

import dev.rondo.etcd.api.Subscription;
import java.util.function.Consumer;

/**
 * A {@code @ConfigurationProperties} record that follows the configuration imported from etcd.
 * Inject it with the record's type. Safe for use by multiple threads.
 *
 * <pre>{@code
 * Orders(Live<Limits> limits) {
 *   int allowed = limits.get().maxItems();
 * }
 * }</pre>
 *
 * <p>The record is bound from the whole environment, with the keys of one revision, and replaced as
 * a whole. If it cannot be bound or is not valid, the revision is refused and the last good record
 * stays. It also follows a refresh by Spring Cloud. Without {@code spring.config.import=etcd:} it
 * never changes.
 *
 * @param <T> a record with {@code @ConfigurationProperties}, which need not be a bean
 */
public interface Live<T extends Record> {
  /**
   * Returns the current record, without a request or a lock. Call it once for each unit of work:
   * two calls may return records of different revisions.
   */
  T get();

  /**
   * Adds a listener for each new record that is not equal to the one before it. Listeners run one
   * at a time, on the thread that applies changes, so the next change waits for them. What they
   * throw is logged.
   */
  Subscription onChange(Consumer<? super T> listener);
}
