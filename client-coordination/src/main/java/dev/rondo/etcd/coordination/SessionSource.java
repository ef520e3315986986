package dev.rondo.etcd.coordination;

import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Provides the session for the locks and elections of one client: either the session that the
 * application has supplied, or a shared session with the client's TTL.
 *
 * @param leases used to open a shared session
 * @param ttl the client's TTL
 * @param given the session that the application has supplied, or null to use a shared session
 */
record SessionSource(
    SharedSessions shared, LeaseClient leases, Duration ttl, @Nullable Session given) {
  /**
   * Returns the current session. Must be called in the task loop, where the future also completes.
   */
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
