package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings that control how a client makes its calls: the timeout, retries, batching, and the
 * executor for callbacks. Immutable and thread-safe.
 *
 * <p>A <i>call</i> is one operation that you start, such as a {@code put}. The client may make
 * several <i>attempts</i> to complete a call. Every client has a {@code with} method that returns a
 * copy of the client with different settings:
 *
 * <pre>{@code
 * KvClient patient = kv.with(call -> call.timeout(Duration.ofMinutes(1)));
 * KvClient retrying = kv.with(call -> call.idempotent(true));
 * }</pre>
 *
 * <p>{@link Builder} describes each setting and its default.
 */
public final class CallSettings {
  /**
   * The default settings. The timeout is 10 seconds, and a write is retried only if the earlier
   * attempts were certainly not applied.
   */
  public static final CallSettings DEFAULT = new Builder().build();

  private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

  /**
   * The name and the timeout of an operation that the application has called, and that the client
   * carries out in several steps. Errors of the steps report these values.
   */
  private record WholeOperation(String name, Duration timeout) {}

  private final Duration timeout;
  private final @Nullable WholeOperation whole; // null unless calls are steps of an operation
  private final boolean idempotent;
  private final @Nullable Boolean exactlyOnce; // null if the application has made no choice
  private final @Nullable Boolean batching; // null if the application has made no choice
  private final boolean waitForReady;
  private final boolean background;
  private final boolean dropIn;
  private final boolean queueUpdate;
  private final boolean unmergedWatches;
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
    this.queueUpdate = builder.queueUpdate;
    this.unmergedWatches = builder.unmergedWatches;
    this.parent = builder.parent;
    this.executor = builder.executor;
  }

  /** Returns a builder that starts with the {@linkplain #DEFAULT default settings}. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns a modified copy of these settings.
   *
   * @param changes receives a builder that starts with these settings. Any setting that it does not
   *     change keeps its value.
   */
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
    builder.queueUpdate = queueUpdate;
    builder.unmergedWatches = unmergedWatches;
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

  /**
   * Returns whether {@link Builder#exactlyOnce} has been set to true. If it has not been set at
   * all, this method returns false, although writes are exactly-once behind a proxy.
   */
  public boolean isExactlyOnce() {
    return Boolean.TRUE.equals(exactlyOnce);
  }

  /**
   * Returns whether writes are exactly-once if, and only if, the client recognizes an L7 proxy.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean needsSlotBehindProxy() {
    return exactlyOnce == null && !idempotent && !queueUpdate;
  }

  /**
   * Returns whether writes only add, update or remove a contender's key in the queue of a lock or a
   * leader election. The contender copes with a proxy that repeats such a write, and does not pass
   * the results of the write's gets on to the application.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean isQueueUpdate() {
    return queueUpdate;
  }

  /**
   * Returns whether watches are created so that {@code etcd grpc-proxy} cannot merge them with
   * other watches. The proxy also merges a watch with one that has ended, and the watch then gets
   * no events. Only for Rondo's own keys and prefixes: the watch of a single key needs the
   * permission to read a range, and the watch of a prefix leaves out some keys that are not text.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean hasUnmergedWatches() {
    return unmergedWatches;
  }

  /**
   * Returns whether {@link Builder#batching} has been set to true. If it has not been set at all,
   * this method returns false, although concurrent gets may be batched.
   */
  public boolean isBatching() {
    return Boolean.TRUE.equals(batching);
  }

  /**
   * Returns whether {@link Builder#batching} has not been set.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean hasDefaultBatching() {
    return batching == null;
  }

  /**
   * Returns whether a call waits for a connection, up to its timeout, if no endpoint is reachable.
   * See {@link Builder#waitForReady}.
   */
  public boolean isWaitForReady() {
    return waitForReady;
  }

  /**
   * Returns whether calls are reported to call observers as background work. See {@link
   * Builder#background}.
   */
  public boolean isBackground() {
    return background;
  }

  /**
   * Returns whether calls are made by a drop-in replacement for another client library, such as the
   * jetcd bridge. Drop-in calls use the connection's {@code DropInSettings}. Also, if a drop-in
   * watch has no start revision and the cluster has no leader, the watch starts after a member's
   * local revision.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean isDropIn() {
    return dropIn;
  }

  /**
   * Returns the parent call, or null if the application makes the calls directly. Call observers
   * see the calls that use these settings as steps of the parent call.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public @Nullable Object parent() {
    return parent;
  }

  /**
   * Returns the operation name to report in errors. If the call is a {@linkplain Builder#stepOf
   * step of a larger operation}, this is the name of the larger operation. Otherwise it is {@code
   * own}.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public String callersOperation(String own) {
    return whole == null ? own : whole.name();
  }

  /**
   * Returns the timeout to report in errors. If the call is a {@linkplain Builder#stepOf step of a
   * larger operation}, this is the full timeout of the larger operation, whereas {@link #timeout}
   * is only the time that was left for the step.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public Duration callersTimeout() {
    return whole == null ? timeout : whole.timeout();
  }

  /** Returns the executor for callbacks, or empty if callbacks run on the connection's executor. */
  public Optional<Executor> executor() {
    return Optional.ofNullable(executor);
  }

  @Override
  public String toString() {
    return "CallSettings[timeout="
        + DurationText.of(timeout)
        + ", idempotent="
        + idempotent
        + (exactlyOnce == null ? "" : exactlyOnce ? ", exactlyOnce" : ", exactlyOnce=false")
        + (batching == null ? "" : batching ? ", batching" : ", batching=false")
        + (background ? ", background" : "")
        + ", waitForReady="
        + waitForReady
        + "]";
  }

  /** A builder for {@link CallSettings}. Not thread-safe. */
  public static final class Builder {
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable WholeOperation whole;
    private boolean idempotent;
    private @Nullable Boolean exactlyOnce;
    private @Nullable Boolean batching;
    private boolean waitForReady = true;
    private boolean background;
    private boolean dropIn;
    private boolean queueUpdate;
    private boolean unmergedWatches;
    private @Nullable Object parent;
    private @Nullable Executor executor;

    private Builder() {}

    /**
     * Sets the timeout of a call, which covers all attempts and the backoff between them. The
     * timeout does not limit how long a stream, such as a watch, stays open.
     *
     * @param timeout from one millisecond to 365 days; 10 seconds by default
     */
    public Builder timeout(Duration timeout) {
      requireNonNull(timeout, "timeout");
      if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
        throw new IllegalArgumentException(
            "timeout must be between 1 ms and "
                + DurationText.of(MAX_TIMEOUT)
                + ", but was "
                + DurationText.of(timeout));
      }
      this.timeout = timeout;
      this.whole = null;
      return this;
    }

    /**
     * Sets whether a write may be retried even if an earlier attempt may have been applied. Set
     * this to true only if applying the write twice has the same effect as applying it once.
     *
     * <p>The default is false. If the client then cannot tell whether an attempt was applied, the
     * write fails with an {@link OutcomeUnknownException}.
     */
    public Builder idempotent(boolean idempotent) {
      this.idempotent = idempotent;
      return this;
    }

    /**
     * Sets whether the client retries puts, deletes and transactions just as it retries reads,
     * while making sure that etcd applies each of them at most once. The guarantee also holds
     * behind a proxy that retries requests. For puts, deletes and transactions, true takes
     * precedence over {@link #idempotent}.
     *
     * <p>By default, writes are exactly-once only behind an L7 proxy that the client recognizes by
     * its {@code server} response header, such as nginx or Envoy, and only if they are not {@link
     * #idempotent}. Set false to send plain writes through a proxy that never retries requests.
     *
     * <p>Each exactly-once write also updates a <i>slot</i> in the same transaction. A slot is a
     * small helper key that belongs to the connection, and tells a retry whether an earlier attempt
     * was applied. The etcd user therefore needs permission to read and write the slots, and the
     * maximum number of operations in a transaction is reduced by up to two.
     */
    public Builder exactlyOnce(boolean exactlyOnce) {
      this.exactlyOnce = exactlyOnce;
      return this;
    }

    /**
     * Copies the setting {@link #exactlyOnce} from {@code other}, even if it is unset there.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder exactlyOnceAsIn(CallSettings other) {
      this.exactlyOnce = other.exactlyOnce;
      return this;
    }

    /**
     * See {@link CallSettings#isQueueUpdate}.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder queueUpdate(boolean queueUpdate) {
      this.queueUpdate = queueUpdate;
      return this;
    }

    /**
     * See {@link CallSettings#hasUnmergedWatches}.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public Builder unmergedWatches() {
      this.unmergedWatches = true;
      return this;
    }

    /**
     * Sets whether concurrent single-key gets, puts and deletes may be sent as one transaction. One
     * transaction costs etcd much less than the same calls sent separately. <b>Writes that are sent
     * together share a revision</b>, so do not set this to true for keys that you order by their
     * revisions.
     *
     * <p>Each call still has its own result or failure. Gets, puts and deletes are batched
     * separately, so a put never waits for a delete. A call is normally sent immediately. But while
     * two or more calls of the same kind are in flight, further calls of that kind wait for up to
     * 10 milliseconds, and are then sent together as one batch.
     *
     * <p>By default, the client batches only gets, and only while response times show that requests
     * are queuing. A client with gRPC interceptors or channel customizations batches nothing by
     * default. Set false to send each call as a request of its own.
     */
    public Builder batching(boolean batching) {
      this.batching = batching;
      return this;
    }

    /**
     * Sets whether a call waits for a connection, up to its timeout, if no endpoint is reachable.
     * The default is true, so that calls survive a restart of the cluster.
     *
     * <p>If the setting is false, a call fails immediately if the latest connection attempt has
     * failed for every endpoint. The exception says why the connection attempts failed. A call
     * still waits for connection attempts that are in progress.
     */
    public Builder waitForReady(boolean waitForReady) {
      this.waitForReady = waitForReady;
      return this;
    }

    /**
     * Sets whether calls are reported to call observers as background work. Observers keep
     * background calls out of traces, and count them separately from the application's other calls.
     * Use this setting for work such as polling, which is not part of serving your application's
     * incoming requests. It does not change how calls are sent or retried. The default is false.
     */
    public Builder background(boolean background) {
      this.background = background;
      return this;
    }

    /**
     * Sets the executor on which futures complete, and on which watch listeners and lease listeners
     * run.
     *
     * @param executor the executor, or null to use the connection's executor, which is the default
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
     * Marks calls as steps of a larger operation, and sets their timeout to the time that is left.
     * The builder's current timeout is taken as the timeout of the whole operation.
     *
     * <p>If a step fails, the error reports the name and the timeout of the whole operation,
     * because those are what the application knows. If operations are nested, the error reports the
     * outermost operation. Calling {@link #timeout} afterwards removes the mark.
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
