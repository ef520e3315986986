package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import java.util.Optional;

/**
 * A stream to one endpoint. It ends when that endpoint is disconnected, and its owner may then open
 * another one. Safe for use by many threads.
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

  /** Returns the member; empty while the stream waits for a connected one. */
  Optional<MemberKey> member();
}
