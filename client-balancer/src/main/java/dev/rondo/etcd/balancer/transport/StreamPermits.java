package dev.rondo.etcd.balancer.transport;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keeps the number of attempts on a connection below the server's limit on concurrent HTTP/2
 * streams, and reserves some streams for probes. Without this class, gRPC would queue the excess
 * calls inside the connection. Probes would then wait in the same queue, and the client could not
 * tell which of the calls had been sent.
 *
 * <p>Waiting attempts get permits in the order of their arrival. Long-lived streams, such as
 * watches and lease renewals, take priority over calls, because a lease may depend on them. They
 * may hold at most three quarters of the permits, since calls could otherwise wait forever.
 * Thread-safe.
 */
final class StreamPermits {
  /**
   * The maximum number of streams that are reserved for probes. Up to ten probes of different kinds
   * may be in flight. Behind an L7 load balancer, the status probe and the quorum probe may each
   * have seven more copies, which makes 24.
   */
  private static final int MAX_RESERVED = 24;

  /**
   * The minimum number of streams that are reserved for probes. If the server's limit is low,
   * probes get only half of it, but always enough for a status probe, a quorum probe and a gRPC
   * health check.
   */
  private static final int MIN_RESERVED = 3;

  private final int permits; // Integer.MAX_VALUE if the server has no limit
  private final int streamPermits;

  // The three sets and the counter are guarded by this.
  private final Set<CallAttempt> holders = new HashSet<>();
  private final Set<CallAttempt> waitingStreams = new LinkedHashSet<>();
  private final Set<CallAttempt> waitingCalls = new LinkedHashSet<>();
  private int streams; // how many of the holders are long-lived streams

  private volatile boolean areAllTaken;
  private volatile boolean areStreamsTaken; // whether long-lived streams have used up their share

  /** Creates permits for a connection on which the server allows {@code limit} streams. */
  StreamPermits(int limit) {
    int reserved = Math.max(MIN_RESERVED, Math.min(limit / 2, MAX_RESERVED));
    permits = limit == Integer.MAX_VALUE ? limit : Math.max(1, limit - reserved);
    streamPermits = Math.max(1, permits - permits / 4);
  }

  /** Returns whether the server limits the number of concurrent streams. */
  boolean areLimited() {
    return permits != Integer.MAX_VALUE;
  }

  /** Returns whether a new attempt of this kind has to wait. */
  boolean areTaken(CallAttempt.Kind kind) {
    return areAllTaken || (areStreamsTaken && kind == CallAttempt.Kind.STREAM);
  }

  /**
   * Requests a permit, and returns whether the attempt holds one. If it does not, the attempt stays
   * in the queue.
   */
  synchronized boolean acquire(CallAttempt attempt) {
    if (!holders.contains(attempt)) {
      (isStream(attempt) ? waitingStreams : waitingCalls).add(attempt);
      grant();
    }
    return holders.contains(attempt);
  }

  /**
   * Releases an attempt's permit, or removes the attempt from the queue. Returns whether a waiting
   * attempt has received a permit as a result.
   */
  synchronized boolean release(CallAttempt attempt) {
    if (holders.remove(attempt)) {
      streams -= isStream(attempt) ? 1 : 0;
      return grant();
    }
    waitingStreams.remove(attempt);
    waitingCalls.remove(attempt);
    return false;
  }

  private boolean grant() {
    int before = holders.size();
    while (holders.size() < permits && streams < streamPermits && grantFirst(waitingStreams)) {
      streams++;
    }
    while (holders.size() < permits && grantFirst(waitingCalls)) {}
    areAllTaken = holders.size() >= permits;
    areStreamsTaken = streams >= streamPermits;
    return holders.size() > before;
  }

  private boolean grantFirst(Set<CallAttempt> waiting) {
    Iterator<CallAttempt> queue = waiting.iterator();
    if (!queue.hasNext()) {
      return false;
    }
    holders.add(queue.next());
    queue.remove();
    return true;
  }

  private static boolean isStream(CallAttempt attempt) {
    return attempt.kind() == CallAttempt.Kind.STREAM;
  }
}
