package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The sessions that a client shares with all clients derived from it, one for each time to live.
 * Nobody can close them, so each is opened when it is needed, and given up when it is idle. Used in
 * the recipes' tasks only.
 */
final class SharedSessions {
  /** A session is given up if it was not used between two checks. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final class Shared {
    final CompletableFuture<Session> session = new CompletableFuture<>();
    boolean wasUsed; // at the last check or since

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
   * Returns the session with this time to live.
   *
   * @param leases opens it if there is none
   */
  CompletableFuture<Session> get(Duration ttl, LeaseClient leases) {
    long seconds = ttl.plusSeconds(1).minusNanos(1).toSeconds(); // rounded up, as the lease's are
    Shared shared = bySeconds.get(seconds);
    if (shared == null || shared.hasEnded()) {
      shared = new Shared();
      bySeconds.put(seconds, shared);
      open(seconds, shared, leases);
    }
    shared.wasUsed = true;
    return shared.session;
  }

  /** Fails with the exception of the call itself, which a dependent stage would wrap. */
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
                  shared.session.completeExceptionally(wrapped.getCause());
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
