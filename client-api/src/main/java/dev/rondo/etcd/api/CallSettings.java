package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Settings for the calls of a client: timeout, retries, and where callbacks run. Every client has a
 * {@code with} method to change them.
 *
 * <pre>{@code
 * KvClient patient = kv.with(call -> call.timeout(Duration.ofMinutes(1)));
 * KvClient retrying = kv.with(call -> call.idempotent(true));
 * }</pre>
 */
public final class CallSettings {
  /** A timeout of ten seconds. Writes are retried only if they were certainly not applied. */
  public static final CallSettings DEFAULT = new Builder().build();

  private static final Duration LONGEST = Duration.ofDays(365);

  /** What the application has called. */
  private record WholeOperation(String name, Duration timeout) {}

  private final Duration timeout;
  private final @Nullable WholeOperation whole; // null unless these calls are its steps
  private final boolean idempotent;
  private final boolean exactlyOnce;
  private final boolean batching;
  private final boolean waitForReady;
  private final boolean background;
  private final boolean dropIn;
  private final @Nullable Object parent;
  private final @Nullable Executor executor;

  private CallSettings(Builder builder) {
    this.timeout = builder.timeout;
    this.whole = builder.whole;
    this.idempotent = builder.idempotent;
    this.exactlyOnce = builder.exactlyOnce;
    this.batching = builder.batching;
    this.waitForReady = builder.waitForReady;
    this.background = builder.background;
    this.dropIn = builder.dropIn;
    this.parent = builder.parent;
    this.executor = builder.executor;
  }

  /** Returns a builder that starts with {@link #DEFAULT}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns a copy of these settings with changes. */
  public CallSettings with(Consumer<Builder> changes) {
    requireNonNull(changes, "changes");
    Builder builder = new Builder();
    builder.timeout = timeout;
    builder.whole = whole;
    builder.idempotent = idempotent;
    builder.exactlyOnce = exactlyOnce;
    builder.batching = batching;
    builder.waitForReady = waitForReady;
    builder.background = background;
    builder.dropIn = dropIn;
    builder.parent = parent;
    builder.executor = executor;
    changes.accept(builder);
    return builder.build();
  }

  /** Returns the timeout of a call, which covers all attempts and the backoff between them. */
  public Duration timeout() {
    return timeout;
  }

  /** Returns whether a write may be retried although an earlier attempt may have been applied. */
  public boolean isIdempotent() {
    return idempotent;
  }

  /** Returns whether writes of keys are retried like reads, and still applied only once. */
  public boolean isExactlyOnce() {
    return exactlyOnce;
  }

  /** Returns whether concurrent calls of single keys may be sent as one transaction. */
  public boolean isBatching() {
    return batching;
  }

  /** Returns whether a call waits, within its timeout, while no endpoint is reachable. */
  public boolean isWaitForReady() {
    return waitForReady;
  }

  /** Returns whether observers see calls as background work; see {@link Builder#background}. */
  public boolean isBackground() {
    return background;
  }

  /**
   * Returns whether calls stand in for those of another client library. They then follow the
   * connection's settings for that, leases are renewed after a third of their time to live, and a
   * watch that finds no leader starts from the revision of a member.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean isDropIn() {
    return dropIn;
  }

  /**
   * Returns the call of which observers see these calls as steps; null for the application's own.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public @Nullable Object parent() {
    return parent;
  }

  /**
   * Returns the operation that errors name: {@code own}, unless that is a step of another.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public String callersOperation(String own) {
    return whole == null ? own : whole.name();
  }

  /**
   * Returns the timeout that errors name, of which a step may have only a rest.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public Duration callersTimeout() {
    return whole == null ? timeout : whole.timeout();
  }

  /** Returns the executor for callbacks; empty for that of the connection. */
  public Optional<Executor> executor() {
    return Optional.ofNullable(executor);
  }

  @Override
  public String toString() {
    return "CallSettings[timeout="
        + DurationText.of(timeout)
        + ", idempotent="
        + idempotent
        + (exactlyOnce ? ", exactlyOnce" : "")
        + (batching ? ", batching" : "")
        + (background ? ", background" : "")
        + ", waitForReady="
        + waitForReady
        + "]";
  }

  /** Builds settings. Not safe for use by many threads. */
  public static final class Builder {
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable WholeOperation whole;
    private boolean idempotent;
    private boolean exactlyOnce;
    private boolean batching;
    private boolean waitForReady = true;
    private boolean background;
    private boolean dropIn;
    private @Nullable Object parent;
    private @Nullable Executor executor;

    private Builder() {}

    /**
     * Sets the timeout of a call, which covers all attempts and the backoff between them. It does
     * not limit streams that stay open until they are closed.
     *
     * @param timeout from one millisecond to 365 days; 10 seconds by default
     */
    public Builder timeout(Duration timeout) {
      requireNonNull(timeout, "timeout");
      if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(LONGEST) > 0) {
        throw new IllegalArgumentException(
            "timeout must be between 1 ms and "
                + DurationText.of(LONGEST)
                + ", but was "
                + DurationText.of(timeout));
      }
      this.timeout = timeout;
      this.whole = null;
      return this;
    }

    /**
     * Sets whether a write may be retried although an earlier attempt may have been applied. Set
     * this to true only if applying the write twice has the same effect as applying it once. By
     * default it is false, and such a write fails with an {@link OutcomeUnknownException}.
     */
    public Builder idempotent(boolean idempotent) {
      this.idempotent = idempotent;
      return this;
    }

    /**
     * Sets whether puts, deletes and transactions are retried like reads, and still applied at most
     * once, also behind a proxy that retries. False by default. For these calls, {@link
     * #idempotent} no longer matters.
     *
     * <p>Each such write also puts a <i>slot</i>: a small key of the connection, from which a retry
     * learns what became of earlier attempts. So the user needs the permission to read and write
     * the slots, and a transaction has room for up to two operations less.
     */
    public Builder exactlyOnce(boolean exactlyOnce) {
      this.exactlyOnce = exactlyOnce;
      return this;
    }

    /**
     * Sets whether concurrent gets, puts and deletes of single keys may be sent as one transaction,
     * which costs etcd much less than the same calls one by one. False by default, because
     * <b>writes that are sent together share a revision</b>. Do not set it for keys that you put in
     * order by their revisions.
     *
     * <p>Each call still has its own result or failure. It is sent at once unless calls of its kind
     * are in flight, and waits for them for 10 milliseconds at most.
     */
    public Builder batching(boolean batching) {
      this.batching = batching;
      return this;
    }

    /**
     * Sets whether a call waits, within its timeout, while no endpoint is reachable. This is true
     * by default, so that calls survive a restart of the cluster. If false, a call fails
     * immediately when the last connection attempt to every endpoint has failed, and the exception
     * has the reasons. It still waits for connection attempts in progress.
     */
    public Builder waitForReady(boolean waitForReady) {
      this.waitForReady = waitForReady;
      return this;
    }

    /**
     * Marks calls as background work for observers, which keep them out of traces and count them
     * apart from the calls of the application. It is for work that no request waits for, such as
     * polling. The calls are sent and retried like any others. Off by default.
     */
    public Builder background(boolean background) {
      this.background = background;
      return this;
    }

    /**
     * Sets the executor on which futures complete and the listeners of watches and leases are
     * called.
     *
     * @param executor null, the default, for the executor of the connection
     */
    public Builder executor(@Nullable Executor executor) {
      this.executor = executor;
      return this;
    }

    /**
     * See {@link CallSettings#isDropIn}.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder dropIn(boolean dropIn) {
      this.dropIn = dropIn;
      return this;
    }

    /**
     * See {@link CallSettings#parent}.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder parent(Object parent) {
      this.parent = parent;
      return this;
    }

    /**
     * Makes calls the steps of an operation that has the present timeout, and gives them the time
     * that is left. Their errors name the outermost operation and its timeout, until {@link
     * #timeout} sets another.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder stepOf(String operation, Duration left) {
      WholeOperation outermost = whole == null ? new WholeOperation(operation, timeout) : whole;
      timeout(left);
      whole = outermost;
      return this;
    }

    /** Returns the settings. */
    public CallSettings build() {
      return new CallSettings(this);
    }

    @Override
    public String toString() {
      return "Builder[" + build() + "]";
    }
  }
}
