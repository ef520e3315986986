package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;

/** Takes what the caller of one call sends. */
@FunctionalInterface
public interface CallReceiver {
  /** Takes a request. */
  void receive(MessageLite request);

  /** Handles that no more requests follow. */
  default void halfClosed() {}

  /** Handles that the call is over, for whatever reason. May be called twice. */
  default void ended() {}
}
