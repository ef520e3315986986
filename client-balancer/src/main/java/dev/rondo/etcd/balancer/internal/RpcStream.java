package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream to one member. The stream ends when that member is disconnected, or when the
 * balancer decides that it should fail over to another member. The stream's <em>owner</em>, which
 * is the code that opened it, may then open a new stream. Thread-safe.
 *
 * <p>Apart from the usual stream operations, this interface lets the owner and the balancer
 * exchange what they know about whether the stream is up to date.
 *
 * @param <Q> the request type
 */
public interface RpcStream<Q> {
  /** Sends {@code message} after the previous ones. Does nothing once the stream has ended. */
  void send(Q message);

  /** Indicates that no more messages will be sent. */
  void halfClose();

  /** Whether a message would be sent immediately instead of being buffered. */
  boolean isReady();

  /** Requests {@code count} more messages, at least 1. */
  void request(int count);

  /** Cancels the stream. The listener is notified with code {@code CANCELLED}. */
  void cancel(String reason);

  /**
   * Reports that the server has rejected the authentication token inside a response, for example in
   * the {@code cancel_reason} of a watch, so that the next stream uses a new token. The owner does
   * not need to call this method if the server has ended the whole stream for that reason.
   */
  default void tokenRejected(Code code) {}

  /** Sets the key that the watch heartbeats for this stream should read. */
  default void setReadableKey(ReadableKey key) {}

  /**
   * Sets the progress request, which is the message that makes the server respond with its current
   * revision. Behind an L7 (gRPC) load balancer, the client sends this request whenever the stream
   * seems to be lagging.
   *
   * @param request the progress request, or null if even a healthy server might not answer it
   * @param fromRevision the revision that the cluster must have reached before the server answers a
   *     progress request
   */
  default void setProgressRequest(@Nullable Q request, long fromRevision) {}

  /**
   * Reports that a message with watch events has arrived, so that the stream can estimate how up to
   * date it is. The owner calls this method before it passes the events to their watch.
   *
   * @param revision the store revision at which the server should have sent the message, usually
   *     the revision of its first event; 0 if that is unknown
   */
  default void eventsReceived(long revision) {}

  /** Reports that the owner has stopped requesting messages (true) or has resumed (false). */
  default void setPaused(boolean isPaused) {}

  /**
   * Returns the latest time at which a watch on this stream is known to have been up to date, or
   * empty if no such time is known. The time is a reading of the connection's clock.
   *
   * @param next the next revision that the watch needs
   */
  default OptionalLong currentAt(long next) {
    return OptionalLong.empty();
  }

  /**
   * Returns whether the stream relies on progress responses to show that it is not stuck, which is
   * the case if it goes through an L7 (gRPC) load balancer. Returns false while the server would
   * not answer a progress request.
   */
  default boolean needsProgress() {
    return false;
  }

  /**
   * Returns whether the stream may be out of date, because its member has not confirmed for several
   * seconds that it is current, for example by answering a watch heartbeat.
   */
  default boolean isStale() {
    return false;
  }

  /**
   * Returns whether the balancer has noticed that the stream's member is not responding or is out
   * of date. That explains a missing response on this stream, and the balancer will advise a
   * failover if the stall lasts.
   */
  default boolean isMemberStalled() {
    return false;
  }

  /**
   * Reports that a healthy server would send a message on this stream soon. Behind an L7 (gRPC)
   * load balancer, the stream counts as stuck if no message arrives.
   */
  default void expectMessage() {}

  /**
   * Returns the time from which to count a lease's TTL, for a renewal that was sent at {@code
   * sentAt} and has just been answered. This is normally {@code sentAt}. It can be earlier if the
   * member may be a deposed leader, because the new leader does not know about renewals that the
   * old leader answers.
   */
  default long renewalCountsFrom(long sentAt) {
    return sentAt;
  }

  /**
   * Returns the maximum number of parallel streams for lease renewals at this stream's member. A
   * follower forwards the renewals of a stream to the leader one at a time, so more streams help
   * there. The leader forwards nothing, so its limit is 1 unless {@code isSlow} is true.
   *
   * @param isSlow whether the member has been slow to answer each renewal
   */
  default int maxParallel(boolean isSlow) {
    return 1;
  }

  /**
   * Returns the etcd version that was last reported on the stream's TCP connection, or an empty
   * string if none has been reported.
   */
  default String reportedVersion() {
    return "";
  }

  /**
   * Returns the member that serves this stream, or empty while the stream is waiting for a member
   * to be connected.
   */
  Optional<MemberKey> member();
}
