package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the endpoints at which another cluster has recently answered a call. etcd's errors have
 * no cluster ID, so an error from such an endpoint says nothing about the client's own data.
 * Thread-safe.
 */
public final class ForeignResponses {
  private static final long MEMORY = Duration.ofSeconds(30).toNanos();

  /** The errors from which callers draw conclusions about the stored data. */
  private static final Set<Code> ABOUT_DATA =
      Set.of(
          Code.LEASE_NOT_FOUND,
          Code.LEASE_EXIST,
          Code.KEY_NOT_FOUND,
          Code.COMPACTED,
          Code.FUTURE_REVISION);

  private final Map<Endpoint, Long> seenAt = new ConcurrentHashMap<>();

  public void add(Endpoint endpoint, long now) {
    seenAt.values().removeIf(then -> now - then >= MEMORY);
    seenAt.put(endpoint, now);
  }

  /** Returns whether this error may describe the data of another cluster. */
  public boolean mayHaveSent(Endpoint endpoint, Code error, long now) {
    Long then = seenAt.get(endpoint);
    return then != null && now - then < MEMORY && ABOUT_DATA.contains(error);
  }

  void clear() {
    seenAt.clear();
  }
}
