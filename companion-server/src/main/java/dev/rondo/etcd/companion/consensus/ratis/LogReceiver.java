package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;

/** Receives entries and snapshots from leaders, one message at a time. */
final class LogReceiver {
  private final RaftServer.Division division;
  private final RatisInternals internals;
  private final AppliedLog applied;
  private boolean isClosed; // guarded by this

  LogReceiver(RaftServer.Division division, RatisInternals internals, AppliedLog applied) {
    this.division = division;
    this.internals = internals;
    this.applied = applied;
  }

  /** The division checks and appends the entries on the caller's thread. */
  synchronized CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    if (isClosed) {
      throw new IOException("the member has stopped");
    }
    if (division.getInfo().isListener() && continuesLog(request)) {
      // Ratis would promote a learner with its lock held, and wait for a thread that may need it.
      internals.configure(request.getEntriesList());
    }
    return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
  }

  private boolean continuesLog(AppendEntriesRequestProto request) {
    var previous = request.hasPreviousLog() ? TermIndex.valueOf(request.getPreviousLog()) : null;
    return request.getLeaderTerm() >= division.getInfo().getCurrentTerm()
        && Objects.equals(previous, division.getRaftLog().getLastEntryTermIndex());
  }

  /**
   * Takes over a snapshot, unless the log reaches that far already. Closes it sooner or later.
   *
   * @param term the term of the leader
   */
  synchronized void install(long term, RatisSnapshot snapshot) throws IOException {
    if (isClosed || division.getInfo().getCurrentTerm() != term) {
      snapshot.state().close();
      throw new IOException(
          "the member ignores a Raft snapshot from term "
              + term
              + ", because it has stopped or the term has changed; the leader tries again if necessary");
    }
    var log = division.getRaftLog();
    var last = snapshot.last();
    if (log.contains(last) || log.getLastCommittedIndex() >= last.getIndex()) {
      snapshot.state().close();
      return;
    }
    // The configuration comes first: without the entries, this member cannot win an election.
    internals.configure(snapshot.configurations());
    applied.receive(snapshot);
    log.updateSnapshotIndex(last.getIndex());
  }

  /** Waits for the message in progress, and refuses later ones. */
  synchronized void close() {
    isClosed = true;
  }
}
