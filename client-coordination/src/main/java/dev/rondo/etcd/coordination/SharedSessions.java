package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The sessions that a client shares with all clients derived from it, one for each TTL. The
 * application has no handle with which to close them, so each session is opened on demand and ended
 * when it is idle. Confined to the task loop ({@link Recipes#tasks}).
 */
final class SharedSessions {
  /**
   * How often to check whether a session is idle. A session ends if it has not been used between
   * two checks.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final class Shared {
    final CompletableFuture<Session> session = new CompletableFuture<>();
    boolean wasUsed; // at or since the last check

    boolean hasEnded() {
      return session.isCompletedExceptionally() || (session.isDone() && !session.join().isAlive());
    }
  }

  private final Connection connection;
  private final TaskLoop tasks;
  private final Map<Long, Shared> bySeconds = new HashMap<>();

  SharedSessions(Connection connection, TaskLoop tasks) {
    this.connection = connection;
    this.tasks = tasks;
  }

  /**
   * Returns the shared session with this TTL.
   *
   * @param leases used to open a new session if there is none, or if the last one has ended
   */
  CompletableFuture<Session> get(Duration ttl, LeaseClient leases) {
    long seconds = ttl.plusSeconds(1).minusNanos(1).toSeconds(); // rounded up, like a lease's TTL
    Shared shared = bySeconds.get(seconds);
    if (shared == null || shared.hasEnded()) {
      shared = new Shared();
      bySeconds.put(seconds, shared);
      open(seconds, shared, leases);
    }
    shared.wasUsed = true;
    return shared.session;
  }

  /**
   * Opens the session. If that fails, the session's future gets the call's own exception rather
   * than the {@code CompletionException} in which a dependent stage wraps it.
   */
  private void open(long seconds, Shared shared, LeaseClient leases) {
    var unused =
        leases
            .async()
            .with(settings -> settings.executor(tasks).background(true))
            .keep(Duration.ofSeconds(seconds))
            .thenAccept(
                lease -> {
                  shared.session.complete(
                      new Session(connection, lease, Session.margin(lease.ttl()), tasks));
                  tasks.after(CHECK_INTERVAL, () -> check(seconds, shared));
                })
            .exceptionally(
                wrapped -> {
                  bySeconds.remove(seconds, shared);
                  shared.session.completeExceptionally(CompletionExceptions.unwrapped(wrapped));
                  return null;
                });
  }

  private void check(long seconds, Shared shared) {
    Session session = shared.session.join();
    boolean isUsed = session.hasContenders();
    if (isUsed || shared.wasUsed) {
      shared.wasUsed = isUsed;
      tasks.after(CHECK_INTERVAL, () -> check(seconds, shared));
    } else {
      bySeconds.remove(seconds, shared);
      session.endIdle();
    }
  }
}
