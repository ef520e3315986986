package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * What a member remembers from one start to the next, as Raft demands: its log, its vote and its
 * state. One {@link RatisConsensus} uses it at a time.
 */
public final class MemberMemory {
  private final LogEntries entries = new LogEntries();
  private volatile RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
  private volatile @Nullable RatisSnapshot snapshot;
  private volatile boolean hasRun;
  private final AtomicLong committedIndex = new AtomicLong();

  /** Creates the memory of a new member. */
  public MemberMemory() {}

  /** Creates the memory of a member that continues from a state that all members start with. */
  public MemberMemory(StateSnapshot state) {
    var restored = new RatisSnapshot(state, List.of());
    entries.continueAfter(restored.last());
    vote = RaftStorageMetadata.valueOf(state.term(), null);
    snapshot = restored;
  }

  LogEntries entries() {
    return entries;
  }

  RaftStorageMetadata vote() {
    return vote;
  }

  /**
   * Records a commit index, and returns the highest one so far. Ratis forgets the commit index in a
   * restart, but etcd does not, and clients take a much lower index for a restore.
   */
  long committed(long index) {
    return committedIndex.accumulateAndGet(index, Math::max);
  }

  boolean hasRun() {
    return hasRun;
  }

  /** Returns the state to start with, if any, and forgets it so that it can be collected. */
  @Nullable RatisSnapshot takeSnapshot() {
    var taken = snapshot;
    snapshot = null;
    return taken;
  }

  /** Keeps what a member has when it stops. */
  void remember(RaftStorageMetadata lastVote, @Nullable RatisSnapshot lastState) {
    vote = lastVote;
    snapshot = lastState;
    hasRun = true;
  }
}
