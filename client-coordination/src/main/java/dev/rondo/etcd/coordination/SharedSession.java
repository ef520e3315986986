package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens a session when one is needed, and another one when that has ended. */
final class SharedSession implements Supplier<CompletableFuture<Session>> {
  private final Connection connection;
  private final AsyncLeaseClient leases;
  private final Duration ttl;
  private final TaskLoop tasks;
  private @Nullable CompletableFuture<Session> current; // used by tasks only

  /** Creates a source of sessions that is used by {@code tasks} only. */
  SharedSession(Connection connection, LeaseClient leases, Duration ttl, TaskLoop tasks) {
    this.connection = connection;
    this.leases = leases.async().with(settings -> settings.executor(tasks).background(true));
    this.ttl = ttl;
    this.tasks = tasks;
  }

  @Override
  public CompletableFuture<Session> get() {
    CompletableFuture<Session> last = current;
    if (last == null
        || last.isCompletedExceptionally()
        || (last.isDone() && !last.join().isAlive())) {
      last = open();
      current = last;
    }
    return last;
  }

  /** Fails with the exception of the call itself, which a dependent stage would wrap. */
  private CompletableFuture<Session> open() {
    CompletableFuture<Session> session = new CompletableFuture<>();
    var unused =
        leases
            .keep(ttl)
            .thenAccept(
                lease ->
                    session.complete(
                        new Session(connection, lease, Session.margin(lease.ttl()), tasks)))
            .exceptionally(
                wrapped -> {
                  session.completeExceptionally(wrapped.getCause());
                  return null;
                });
    return session;
  }
}
