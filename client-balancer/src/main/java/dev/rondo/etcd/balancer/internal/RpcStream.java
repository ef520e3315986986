package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A stream to one endpoint. It ends when that endpoint is disconnected or another member serves it
 * better, and its owner may then open another one. Safe for use by many threads.
 *
 * @param <Q> request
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
   * Reports that the server has refused the token in a response, such as the {@code cancel_reason}
   * of a watch, so that the next stream uses a new token. This is not necessary if the server ended
   * the stream for that reason.
   */
  default void tokenRefused(Code code) {}

  /** Names a key for the heartbeats that this stream needs. */
  default void setReadableKey(ReadableKey key) {}

  /**
   * Names the request to which the server responds with its revision. Behind a balancer of requests
   * it is sent whenever the stream seems behind.
   *
   * @param request null if a healthy server might not respond
   * @param fromRevision which the cluster has to reach before it responds to that
   */
  default void setProgressRequest(@Nullable Q request, long fromRevision) {}

  /**
   * Reports a message with events, before their watch gets them.
   *
   * @param revision at which the message became due; 0 if that is unknown
   */
  default void eventsReceived(long revision) {}

  /** Reports that the owner has stopped requesting messages, or requests them again. */
  default void setPaused(boolean isPaused) {}

  /**
   * Returns the latest time at which a watch that needs the revision {@code next} is known to have
   * had all changes, by the connection's clock; empty if there is none.
   */
  default OptionalLong currentAt(long next) {
    return OptionalLong.empty();
  }

  /**
   * Returns whether only a progress response can show that this stream is not stuck, because it
   * goes through a balancer of requests. False while the server would not send one.
   */
  default boolean needsProgress() {
    return false;
  }

  /** Returns whether the member has not confirmed heartbeats for seconds. */
  default boolean isStale() {
    return false;
  }

  /**
   * Returns from when a renewal of a lease counts that was sent at this time, and has just been
   * answered. That is earlier if the member may be a leader that was deposed.
   */
  default long renewalCountsFrom(long sentAt) {
    return sentAt;
  }

  /**
   * Returns over how many streams renewals may be spread at this member. That is one at the leader,
   * which forwards nothing, unless it is slow for each renewal.
   */
  default int maxParallel(boolean isSlow) {
    return 1;
  }

  /** Returns the version that was last reported on the stream's connection; empty if none was. */
  default String reportedVersion() {
    return "";
  }

  /** Returns the member; empty while the stream waits for a connected one. */
  Optional<MemberKey> member();
}
