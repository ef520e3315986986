package dev.rondo.etcd.companion.consensus.ratis;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.Journal.CommittedEntry;
import dev.rondo.etcd.companion.consensus.StateMachine;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Passes the committed log to the journal and then to our state machine. Ratis counts entries from
 * 0, whereas we count from 1, as etcd does.
 */
final class AppliedLog extends BaseStateMachine {
  private final RatisConsensus node;
  private final StateMachine machine; // its state is guarded by this
  private final LogEntries entries;
  private final Journal journal;
  private final int keptEntries;
  private final AtomicReference<@Nullable RatisSnapshot> received = new AtomicReference<>();
  private List<LogEntryProto> configurations = List.of(); // the last one; guarded by this
  private boolean isStopped; // guarded by this

  AppliedLog(
      RatisConsensus node,
      StateMachine machine,
      LogEntries entries,
      Journal journal,
      int keptEntries) {
    this.node = node;
    this.machine = machine;
    this.entries = entries;
    this.journal = journal;
    this.keptEntries = keptEntries;
  }

  static long ours(long index) {
    return index + 1;
  }

  static long theirs(long index) {
    return index - 1;
  }

  long appliedIndex() {
    return ours(getLastAppliedTermIndex().getIndex());
  }

  /** Replaces the state by a snapshot, if there is one. */
  synchronized void load(@Nullable RatisSnapshot snapshot) throws IOException {
    if (snapshot != null) {
      snapshot.state().loadInto(machine);
      configurations = snapshot.configurations();
      setLastAppliedTermIndex(snapshot.last());
    }
  }

  /** Replaces the log by the leader's snapshot. The applying thread loads it later. */
  void receive(RatisSnapshot snapshot) {
    var outdated = received.getAndSet(snapshot); // first: see apply
    entries.continueAfter(snapshot.last());
    if (outdated != null) {
      outdated.state().close();
    }
  }

  /** Returns the last applied configuration, if any, and all entries that are not applied yet. */
  synchronized List<LogEntryProto> configurationAndUnapplied() {
    var result = new ArrayList<>(configurations);
    result.addAll(entries.between(theirs(appliedIndex()) + 1, Long.MAX_VALUE));
    return result;
  }

  /** Captures the applied state, which is cheap. Returns null if the member has stopped. */
  synchronized @Nullable RatisSnapshot capture() {
    return isStopped ? null : new RatisSnapshot(state(), configurations);
  }

  private StateSnapshot state() {
    return new StateSnapshot(
        appliedIndex(), getLastAppliedTermIndex().getTerm(), machine.prepare());
  }

  /** Applies nothing more, and returns the state for the next start; null after a failure. */
  synchronized @Nullable RatisSnapshot stop() throws IOException {
    load(received.getAndSet(null)); // or the leader could not compact while this member is down
    var last = capture();
    isStopped = true;
    return last;
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    return super.startTransaction(request).setStateMachineContext(request.getMessage());
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext context) {
    if (context.getStateMachineContext() instanceof RatisProposal ratisProposal) {
      ratisProposal.appended();
    }
    return context;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    committed(Objects.requireNonNull(context.getLogEntry()).getIndex());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /** Called for the placeholders of {@link InMemoryLog#get}. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    committed(index);
  }

  /** Stops at the first failure, which may leave an entry half applied: nobody captures that. */
  private synchronized void committed(long index) {
    if (isStopped) {
      return;
    }
    try {
      journal.keep(ours(index), this::committedFrom);
      apply(index);
    } catch (IOException | RuntimeException | Error e) {
      isStopped = true;
      machine.failed(e);
    }
  }

  private List<CommittedEntry> committedFrom(long first) {
    return entries.between(theirs(first), theirs(node.committedIndex()) + 1).stream()
        .map(entry -> new CommittedEntry(ours(entry.getIndex()), entry.getTerm(), data(entry)))
        .toList();
  }

  private void apply(long index) throws IOException {
    var entry = entries.get(index); // if it is gone, the snapshot that covers it was received
    load(received.getAndSet(null));
    if (ours(index) <= appliedIndex()) {
      return;
    }
    machine.apply(ours(index), Objects.requireNonNull(entry).getTerm(), data(entry));
    updateLastAppliedTermIndex(entry.getTerm(), index);
    if (entry.hasConfigurationEntry()) {
      configurations = List.of(entry);
      node.configurationApplied(entry);
    }
    entries.trim(index, keptEntries);
    if (journal.isSnapshotDue(ours(index))) {
      var unused = journal.save(state());
    }
  }

  private static ByteString data(LogEntryProto entry) {
    return UnsafeByteOperations.unsafeWrap(
        entry.getStateMachineLogEntry().getLogData().toByteArray());
  }

  /** Tells Ratis where the log begins. A snapshot is captured only when a member needs one. */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    var base = entries.base();
    return base == null ? null : new FileListSnapshotInfo(List.of(), base);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    node.checkLeadership();
  }

  @Override
  public void notifyLeaderReady() {
    node.checkLeadership();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    node.checkLeadership();
  }

  @Override
  public void close() {
    node.serverEnded();
  }
}
