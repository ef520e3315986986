package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Presents {@link LogEntries} to Ratis as its log. Ratis' own log in memory can neither drop old
 * entries nor outlive its server.
 */
final class InMemoryLog extends RaftLogBase {
  private final LogEntries entries;
  private final Runnable leaderAppended;
  private volatile RaftStorageMetadata vote;

  /**
   * @param leaderAppended is called when this member, as the leader, has appended an entry
   */
  InMemoryLog(RaftServer.Division division, MemberMemory memory, Runnable leaderAppended) {
    super(
        division.getMemberId(),
        () -> division.getStateMachine().getLastAppliedTermIndex().getIndex(),
        division.getRaftServer().getProperties());
    this.entries = memory.entries();
    this.vote = memory.vote();
    this.leaderAppended = leaderAppended;
  }

  /**
   * Returns an entry to apply; Ratis calls this for nothing else. Two kinds of entries are replaced
   * by a placeholder, which Ratis passes on to {@link AppliedLog}: those that a snapshot has
   * replaced, and configurations, which Ratis would write to a file.
   */
  @Override
  public LogEntryProto get(long index) {
    var entry = entries.get(index);
    if (entry != null && entry.hasStateMachineLogEntry()) {
      return entry;
    }
    return LogEntryProto.newBuilder()
        .setIndex(index)
        .setMetadataEntry(MetadataProto.getDefaultInstance())
        .build();
  }

  @Override
  public EntryWithData getEntryWithData(long index) {
    // LogSender reads the entries itself.
    throw RatisInternals.unexpectedCall("getEntryWithData");
  }

  @Override
  public LogEntryHeader[] getEntries(long from, long to) {
    return entries.between(from, to).stream()
        .map(LogEntryHeader::valueOf)
        .toArray(LogEntryHeader[]::new);
  }

  @Override
  public @Nullable TermIndex getTermIndex(long index) {
    return entries.termIndex(index);
  }

  @Override
  public @Nullable TermIndex getLastEntryTermIndex() {
    return entries.last();
  }

  @Override
  public long getStartIndex() {
    return entries.firstIndex();
  }

  @Override
  public long getNextIndex() {
    return entries.nextIndex();
  }

  @Override
  public long getFlushIndex() {
    return entries.nextIndex() - 1;
  }

  @Override
  protected CompletableFuture<Long> appendEntryImpl(
      LogEntryProto entry, TransactionContext context) {
    add(List.of(entry));
    leaderAppended.run();
    return CompletableFuture.completedFuture(entry.getIndex());
  }

  @Override
  protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> fromLeader) {
    add(fromLeader);
    return List.of(); // there is nothing to wait for
  }

  private synchronized void add(List<LogEntryProto> added) {
    checkLogState();
    added.forEach(entries::add);
  }

  /** After this, the entries belong to the next start of the member. */
  @Override
  public synchronized void close() throws IOException {
    if (isOpened()) {
      super.close();
    }
  }

  @Override
  public void persistMetadata(RaftStorageMetadata newVote) {
    vote = newVote;
  }

  @Override
  public RaftStorageMetadata loadMetadata() {
    return vote;
  }

  @Override
  public RaftLogMetrics getRaftLogMetrics() {
    return committed -> {};
  }

  @Override
  protected CompletableFuture<Long> truncateImpl(long index) {
    // Appending an entry already replaces the entries that conflict with it.
    throw RatisInternals.unexpectedCall("truncateImpl");
  }

  @Override
  protected CompletableFuture<Long> purgeImpl(long index) {
    // The companion takes the snapshots, not Ratis.
    throw RatisInternals.unexpectedCall("purgeImpl");
  }

  @Override
  public CompletableFuture<Long> onSnapshotInstalled(long index) {
    // LogReceiver installs snapshots, not Ratis.
    throw RatisInternals.unexpectedCall("onSnapshotInstalled");
  }
}
