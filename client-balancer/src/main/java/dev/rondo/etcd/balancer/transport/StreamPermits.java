package dev.rondo.etcd.balancer.transport;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets no more attempts use a connection than the server allows streams on it. gRPC would queue the
 * others behind the connection, where a probe would wait with them, and where nobody can tell
 * whether they were sent.
 *
 * <p>Attempts wait in the order of their arrival. Long-lived streams, such as watches, are first,
 * because a lease may depend on them. They leave a quarter of the permits to calls, which would
 * wait forever otherwise.
 */
final class StreamPermits {
  /**
   * The streams that are left for the balancer's probes. Ten requests of all kinds may be in
   * flight. Behind a balancer of requests, those for the status and the quorum may have seven
   * copies each.
   */
  private static final int MAX_RESERVED = 24;

  /** Probes get only half of a low limit, but enough for status, quorum and health check. */
  private static final int MIN_RESERVED = 3;

  private final int permits; // Integer.MAX_VALUE if the server has no limit
  private final int streamPermits;

  // all guarded by this
  private final Set<CallAttempt> holders = new HashSet<>();
  private final Set<CallAttempt> waitingStreams = new LinkedHashSet<>();
  private final Set<CallAttempt> waitingCalls = new LinkedHashSet<>();
  private int streams; // the number of holders that are long-lived

  private volatile boolean areAllTaken;
  private volatile boolean areStreamsTaken; // those that long-lived streams may use

  /** Creates permits for a connection on which the server allows {@code limit} streams. */
  StreamPermits(int limit) {
    int reserved = Math.max(MIN_RESERVED, Math.min(limit / 2, MAX_RESERVED));
    permits = limit == Integer.MAX_VALUE ? limit : Math.max(1, limit - reserved);
    streamPermits = Math.max(1, permits - permits / 4);
  }

  /** Returns whether the server has a limit. */
  boolean areLimited() {
    return permits != Integer.MAX_VALUE;
  }

  /** Returns whether a new attempt of this kind has to wait. */
  boolean areTaken(CallAttempt.Kind kind) {
    return areAllTaken || (areStreamsTaken && kind == CallAttempt.Kind.STREAM);
  }

  /** Returns whether the attempt has a permit now. If not, it waits for one. */
  synchronized boolean acquire(CallAttempt attempt) {
    if (!holders.contains(attempt)) {
      (isStream(attempt) ? waitingStreams : waitingCalls).add(attempt);
      grant();
    }
    return holders.contains(attempt);
  }

  /**
   * Takes back the permit of an attempt, or its place in the queue. Returns whether waiting
   * attempts have got permits.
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
