package dev.rondo.etcd.companion.consensus;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;

/**
 * The state of a member, and what else the consensus needs from it. The first calls may come before
 * the start of the consensus returns.
 */
public interface StateMachine extends ReplicatedState {

  /**
   * Called soon after the term or the leader has changed, or this member has gained or lost
   * leadership. Calls come in order from a dedicated thread; changes in quick succession may be
   * combined into one call.
   */
  void leadershipChanged(KnownLeader now);

  /**
   * Called when the member can no longer take part, for example because the disk or the heap is
   * full. Must not block.
   */
  void failed(Throwable why);

  /** Responds to a request from another member. Called by many threads; must not block. */
  CompletableFuture<ByteString> handleRequest(long from, ByteString message);
}
