package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.coordination.mirror.QueueMirrors;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies that all <em>recipes</em> of one {@link CoordinationClient} share. A recipe is a
 * coordination feature, such as a lock, an election or a counter.
 *
 * @param connection the connection for all calls
 * @param kv the client with the application's call settings
 * @param background the client for the recipes' own calls, whose futures complete in {@code tasks}
 * @param tasks the task loop, which runs the recipes' own code one task at a time, and never runs
 *     application code
 * @param callbacks the executor for application code, such as listeners
 * @param sessions provides the current session and the TTL
 * @param mirrors the local copies of the queues in which this client has many contenders
 * @param holderName appended to each contender's key; null if the application has set none
 * @param prefix the namespace of {@code kv} and {@code background}
 */
record Recipes(
    Connection connection,
    KvClient kv,
    AsyncKvClient background,
    TaskLoop tasks,
    Executor callbacks,
    SessionSource sessions,
    QueueMirrors mirrors,
    @Nullable String holderName,
    Bytes prefix) {
  Scheduler scheduler() {
    return tasks.scheduler();
  }

  private Calls calls() {
    return Calls.over(connection);
  }

  /** Returns how often the client has found etcd's store replaced, for example by a restore. */
  int storeEpoch() {
    return calls().history().latest().epoch();
  }

  HeldLocks heldLocks() {
    return calls().shared(HeldLocks.class, HeldLocks::new);
  }

  ForeignKeys foreignKeys() {
    return calls().shared(ForeignKeys.class, ForeignKeys::new);
  }

  /**
   * Returns the client for a recipe's watches whose listeners run on the application's executor.
   */
  KvClient kvForWatches() {
    return kv.with(call -> call.unmergedWatches());
  }

  /** Returns the key range of a queue, including the namespace. */
  KeyRange fullRange(QueueRole role) {
    return KeyRange.prefix(prefix.append(role.keys().start()));
  }

  /** Runs {@code task} in the task loop after {@code pause}, or when the connection is closed. */
  void later(Duration pause, Runnable task) {
    scheduler().afterOrAtClose(pause, () -> tasks.execute(task));
  }

  /** Tells the connection's call observers that the current thread is starting a call. */
  ObservedCall startObserved(String operation) {
    return calls().with(kv.settings()).startObserved(operation);
  }

  /**
   * Reports that a lock or a campaign has ended by itself, and that the application has no handler
   * for that. Logs the warning, and emits a connection event so that metrics can count it.
   */
  void reportUnhandledEnd(String kind, Code code, String warning) {
    calls().reportUnhandledEnd(kind, code, warning);
  }

  /**
   * Returns the background client, set up so that observers see its requests as steps of {@code
   * call}.
   */
  AsyncKvClient stepsOf(ObservedCall call) {
    return call.isOpen() ? background.with(call::addTo) : background;
  }

  /**
   * Returns the background client with at least the default call timeout, for calls that other
   * contenders depend on.
   */
  AsyncKvClient backgroundWithLongTimeout() {
    Duration timeout = Durations.max(kv.settings().timeout(), CallSettings.DEFAULT.timeout());
    return background.with(settings -> settings.timeout(timeout));
  }

  /**
   * Returns whether a failure is transient, and the call setting {@code waitForReady} allows
   * waiting for it to go away.
   */
  boolean isRetryable(@Nullable Throwable failure) {
    return kv.settings().isWaitForReady()
        && failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER
        && !(known instanceof MisconfigurationException);
  }

  /**
   * Validates the name of a lock, an election, a group, a group member or a counter. The name
   * becomes part of a key.
   */
  static void checkName(String name) {
    if (Objects.requireNonNull(name, "name").isEmpty()) {
      throw new IllegalArgumentException("name must not be empty");
    }
  }

  /** Validates a TTL early, before anything is opened with it. */
  static void checkTtl(Duration ttl) {
    LeaseClient.checkTtl(Objects.requireNonNull(ttl, "ttl"));
  }

  /** Returns a copy that works with the keys under {@code prefix}. */
  Recipes namespace(Bytes prefix) {
    return new Recipes(
        connection,
        kv.namespace(prefix),
        background.namespace(prefix),
        tasks,
        callbacks,
        sessions,
        mirrors,
        holderName,
        this.prefix.append(prefix));
  }

  /** Returns a copy that gets its sessions from {@code others}. */
  Recipes with(SessionSource others) {
    return new Recipes(
        connection, kv, background, tasks, callbacks, others, mirrors, holderName, prefix);
  }

  Recipes withHolderName(String name) {
    return new Recipes(
        connection, kv, background, tasks, callbacks, sessions, mirrors, name, prefix);
  }

  /**
   * Returns a copy with other call settings. The background client takes over only some of the
   * settings. In particular, it ignores {@code idempotent}, because only a recipe knows whether its
   * own writes may be applied twice.
   */
  Recipes with(CallSettings settings) {
    KvClient changed = kv.with(Objects.requireNonNull(settings, "settings"));
    AsyncKvClient own =
        background.with(
            call ->
                call.timeout(settings.timeout())
                    .waitForReady(settings.isWaitForReady())
                    .exactlyOnceAsIn(settings));
    return new Recipes(
        connection, changed, own, tasks, changed.executor(), sessions, mirrors, holderName, prefix);
  }

  /**
   * Blocks until a recipe's call has completed. If the thread is interrupted, this method throws,
   * but the call continues.
   */
  <T> T await(CompletableFuture<T> result, String operation) {
    return await(result, operation, WriteOutcome.UNKNOWN);
  }

  /** Like {@link #await(CompletableFuture, String)}, with the outcome to report if interrupted. */
  <T> T await(CompletableFuture<T> result, String operation, WriteOutcome outcome) {
    try {
      return scheduler().get(result);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EtcdException.of(Code.CANCELLED, outcome, operation, "interrupted", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }
}
