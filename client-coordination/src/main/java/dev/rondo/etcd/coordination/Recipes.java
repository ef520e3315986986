package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.observed.CallObservers;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.observer.CallStart;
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
 * What the recipes of one client share.
 *
 * @param connection the one that all calls use
 * @param kv the client for the application's calls
 * @param background the same client for calls of the recipes, which complete in {@code tasks}
 * @param tasks runs the recipes' own code, one task at a time, and never the application's
 * @param callbacks runs the application's code
 * @param sessions has the current session, and the time to live
 * @param holderName ends the keys of contenders
 */
record Recipes(
    Connection connection,
    KvClient kv,
    AsyncKvClient background,
    TaskLoop tasks,
    Executor callbacks,
    SessionSource sessions,
    @Nullable String holderName) {
  Scheduler scheduler() {
    return tasks.scheduler();
  }

  /** Notifies the connection's observers of a call that this thread makes. */
  ObservedCall startObserved(String operation) {
    return CallObservers.of(connection)
        .start(new CallStart(operation, kv.settings().isBackground()));
  }

  /** Warns that something has ended by itself, and has that counted. */
  void reportUnhandledEnd(String kind, Code code, String warning) {
    ((CallObservers.ObservedConnection) connection).reportUnhandledEnd(kind, code, warning);
  }

  /** Returns the background client for the steps of {@code call}. */
  AsyncKvClient stepsOf(ObservedCall call) {
    return call.isOpen() ? background.with(call::addTo) : background;
  }

  /** Returns whether a failure may pass, and the call settings allow waiting for that. */
  boolean isRetryable(@Nullable Throwable failure) {
    return kv.settings().isWaitForReady()
        && failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER
        && !(known instanceof MisconfigurationException);
  }

  /** Checks the name of a lock, a group or the like, which becomes a part of its keys. */
  static void checkName(String name) {
    if (Objects.requireNonNull(name, "name").isEmpty()) {
      throw new IllegalArgumentException("name must not be empty");
    }
  }

  /** Checks a time to live before anything is opened with it. */
  static void checkTtl(Duration ttl) {
    LeaseClient.checkTtl(Objects.requireNonNull(ttl, "ttl"));
  }

  /** Returns the same for the keys with a prefix. */
  Recipes namespace(Bytes prefix) {
    return new Recipes(
        connection,
        kv.namespace(prefix),
        background.namespace(prefix),
        tasks,
        callbacks,
        sessions,
        holderName);
  }

  /** Returns the same with other sessions. */
  Recipes with(SessionSource others) {
    return new Recipes(connection, kv, background, tasks, callbacks, others, holderName);
  }

  Recipes withHolderName(String name) {
    return new Recipes(connection, kv, background, tasks, callbacks, sessions, name);
  }

  /**
   * Returns the same with other call settings. Whether the recipes' own writes may be applied twice
   * is not for the caller to say.
   */
  Recipes with(CallSettings settings) {
    KvClient changed = kv.with(Objects.requireNonNull(settings, "settings"));
    AsyncKvClient own =
        background.with(
            call ->
                call.timeout(settings.timeout())
                    .waitForReady(settings.isWaitForReady())
                    .exactlyOnce(settings.isExactlyOnce()));
    return new Recipes(connection, changed, own, tasks, changed.executor(), sessions, holderName);
  }

  /** Waits for a call of a recipe, which continues if the thread is interrupted. */
  <T> T await(CompletableFuture<T> result, String operation) {
    try {
      return scheduler().get(result);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EtcdException.of(Code.CANCELLED, WriteOutcome.UNKNOWN, operation, "interrupted", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }
}
