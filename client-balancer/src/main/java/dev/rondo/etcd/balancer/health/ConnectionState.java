package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * A snapshot of one connection and its requests in flight, taken at one tick for the {@link Judge}.
 *
 * @param isReady whether new attempts may use the connection
 * @param isOpen whether probes can still be sent on the connection
 * @param isVoter whether the connection is ready and its member can confirm a quorum, which a
 *     learner cannot
 * @param isL7LoadBalancer whether the connection leads to an L7 load balancer
 * @param isReceiving whether a large message is arriving, which may delay other responses
 * @param isSaturated whether a message has been arriving for so long that it may saturate the
 *     network
 * @param stalledFor how long the connection's event loop has been blocked or overloaded, or 0 if it
 *     is keeping up
 */
public record ConnectionState(
    MemberKey member,
    boolean isReady,
    boolean isOpen,
    boolean isVoter,
    boolean isL7LoadBalancer,
    boolean isReceiving,
    boolean isSaturated,
    long stalledFor,
    List<WaitingRequest> requests) {

  /** The kind of a request, which determines when it counts as overdue. */
  public enum Purpose {
    LINEARIZABLE_READ,
    /** A read that is not linearizable, and that may be retried on another member. */
    READ,
    REPEATABLE_WRITE,
    PLAIN_WRITE,
    LOGIN,
    DEFRAGMENTATION,
    OTHER_CALL,
    /**
     * A watch stream. It needs a heartbeat, because a member that has stopped applying changes
     * looks the same as keys that do not change.
     */
    WATCHES,
    RENEWALS
  }

  /**
   * A request in flight.
   *
   * @param age the time since the request started, measured in whole ticks
   * @param waited the age minus the extra time for uploads. It is negative while the request may
   *     still be on its way to the member
   * @param bytes the size of the request, or 0 once its response has begun to arrive or a new
   *     leader has been elected
   * @param failovers how often the request's call has already failed over
   */
  public record WaitingRequest(
      Purpose purpose, long startedAt, long age, long waited, long bytes, int failovers) {}

  /**
   * Returns whether this member can be expected to answer a probe now: the connection is ready, and
   * this client is not defragmenting the member.
   */
  boolean isFree() {
    return isReady && !has(Purpose.DEFRAGMENTATION);
  }

  /** Returns whether the client has abandoned the connection, but keeps it open for watches. */
  boolean hasStrandedWatches() {
    return !isReady && isOpen && has(Purpose.WATCHES);
  }

  boolean has(Purpose purpose) {
    return has(purpose, request -> true);
  }

  boolean has(Purpose purpose, Predicate<WaitingRequest> condition) {
    return has(request -> request.purpose() == purpose && condition.test(request));
  }

  boolean has(Predicate<WaitingRequest> condition) {
    for (WaitingRequest request : requests) {
      if (condition.test(request)) {
        return true;
      }
    }
    return false;
  }
}
