package dev.rondo.etcd.companion.consensus;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Replicates a log of entries among the members of a cluster. Each member has an instance of its
 * own. Safe for use by many threads; only {@link #saveState} and {@link #close} block.
 *
 * <p>Futures complete on a thread of the consensus or of the network, which callbacks must not
 * block: run long tasks on another executor. Calls that are in flight at {@code close} fail.
 */
public interface Consensus extends AutoCloseable {

  /**
   * Appends an entry to the log, through the leader on whichever member it is. Completes when the
   * leader has applied the entry; this member may apply it earlier or later.
   *
   * <p>Fails with {@link NotProposedException} if the entry is not in the log and never will be,
   * and with {@link ProposalOutcomeUnknownException} if it may be there now or later. There is no
   * timeout: if the leader has lost its quorum, the entry stays pending until that leader steps
   * down.
   *
   * @param entry not empty, at most {@link #MAX_ENTRY_BYTES}
   */
  CompletableFuture<Void> propose(ByteString entry);

  /** The maximum size of an entry in bytes. */
  int MAX_ENTRY_BYTES = 33 * 1024 * 1024;

  /**
   * Returns an index that covers every entry that was committed before the call. A member that has
   * applied it can serve linearizable reads. All members may call this, including learners. Each
   * call sends its own requests, so one call for many reads is cheaper than many calls.
   *
   * <p>Fails with {@link NotConfirmedException} if no leader is known, or if the leader cannot
   * confirm its leadership in time.
   */
  CompletableFuture<Long> readIndex();

  /**
   * Starts an election now, unless a leader is known. For one voter of a cluster whose members have
   * all just started, and would otherwise wait for an election timeout.
   */
  void campaign();

  /** Returns what this member currently knows about the leader. Cheap, takes no lock. */
  KnownLeader leadership();

  /**
   * Returns whether this member is the leader and has applied everything that was committed before
   * its term.
   */
  default boolean isLeader() {
    return leadership().leads();
  }

  /** Returns the last index that this member knows to be committed; 0 if none. */
  long committedIndex();

  /** Returns the last index that the state machine has applied or loaded; 0 if none. */
  long appliedIndex();

  /**
   * Returns the last index that {@code member} is known to have in its log. Empty unless this
   * member is the leader.
   */
  OptionalLong matchIndex(long member);

  /** Returns the voters and learners according to this member's log. */
  Configuration configuration();

  /** Returns whether the voters of an earlier configuration may still be needed for a quorum. */
  boolean isReconfiguring();

  /**
   * Replaces the configuration {@code expected} by {@code next}. New members must be running; the
   * change waits until they have caught up. Only the leader can do this, one change at a time.
   *
   * <p>Fails with {@link NotProposedException} if nothing was changed: the configuration is not the
   * expected one, another change is in progress, a new member makes no progress, or this member is
   * not the leader. Fails with {@link ProposalOutcomeUnknownException} if leadership was lost
   * during the change.
   */
  CompletableFuture<Void> reconfigure(Configuration expected, Configuration next);

  /**
   * Transfers leadership to a voter. Completes when this member has seen that the voter is the
   * leader. Entries are refused in the meantime.
   *
   * <p>Fails with {@link NotProposedException} if this member is not the leader or {@code target}
   * is not a voter, and with {@link ProposalOutcomeUnknownException} after the timeout.
   */
  CompletableFuture<Void> transferLeadership(long target, Duration timeout);

  /**
   * Sends a request to another member, where {@link StateMachine#handleRequest} responds to it.
   * Uses the same links as all other messages between members. Fails with {@link
   * NotDeliveredException} if the request did not arrive, and with {@link AnswerLostException} if
   * it may have arrived.
   */
  CompletableFuture<ByteString> sendRequest(long member, ByteString message);

  /**
   * Stops immediately, without notifying the other members, as in a crash. The log, the vote and
   * the state remain for the next start. Waits until all threads have ended. A second call has no
   * effect.
   */
  @Override
  void close();

  /** Saves the applied state in the {@link Journal}, and waits until that is done. */
  void saveState();
}
