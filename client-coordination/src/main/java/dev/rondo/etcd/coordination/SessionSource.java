package dev.rondo.etcd.coordination;

import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Where the locks and elections of one client get their session.
 *
 * @param leases opens a shared session
 * @param ttl the client's time to live
 * @param given the application's own session; null to use a shared one
 */
record SessionSource(
    SharedSessions shared, LeaseClient leases, Duration ttl, @Nullable Session given) {
  /** Returns the current session. Called in the recipes' tasks, where the future completes. */
  CompletableFuture<Session> get() {
    return given == null ? shared.get(ttl, leases) : given.whenOpen();
  }

  SessionSource withTtl(Duration other, LeaseClient opener) {
    return new SessionSource(shared, opener, other, null);
  }

  SessionSource with(Session session) {
    return new SessionSource(shared, leases, ttl, session);
  }
}
