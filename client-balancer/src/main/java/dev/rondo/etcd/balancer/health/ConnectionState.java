package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a connection reports about itself at one tick.
 *
 * @param isReady whether new attempts may use it
 * @param isOpen whether it can be probed
 * @param isVoter whether it is ready, and its member can confirm a quorum
 * @param isBalancer whether it leads to a balancer of requests
 * @param isReceiving whether a large message is arriving, behind which others may have to wait
 * @param isSaturated whether that has gone on for so long that it may fill the network
 * @param stalledFor for how long its event loop has not kept up
 */
public record ConnectionState(
    MemberKey member,
    boolean isReady,
    boolean isOpen,
    boolean isVoter,
    boolean isBalancer,
    boolean isReceiving,
    boolean isSaturated,
    long stalledFor,
    List<WaitingRequest> requests) {

  /** What a request is for. */
  public enum Purpose {
    LINEARIZABLE_READ,
    /** Any other read that may be moved. */
    READ,
    REPEATABLE_WRITE,
    PLAIN_WRITE,
    LOGIN,
    DEFRAGMENTATION,
    OTHER_CALL,
    /** A stream that needs a heartbeat, because it looks the same if its member applies nothing. */
    WATCHES,
    RENEWALS
  }

  /**
   * A request in flight.
   *
   * @param age the time in the ticks since its start
   * @param waited the same since it should have arrived; negative before that
   * @param bytes its size; 0 once it no longer counts as on its way
   * @param moves how often its call was taken away from a member
   */
  public record WaitingRequest(
      Purpose purpose, long startedAt, long age, long waited, long bytes, int moves) {}

  /** Returns whether the member would respond to a probe if it were alive. */
  boolean isFree() {
    return isReady && !has(Purpose.DEFRAGMENTATION);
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
