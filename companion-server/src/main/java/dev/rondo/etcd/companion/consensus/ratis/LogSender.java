package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's thread that replicates the log to one other member.
 *
 * <p>Ratis has such a sender for transports without streams, but it is slow: a follower learns of a
 * commit only with the next entry or heartbeat, there are only two heartbeats per election timeout,
 * and a signal that arrives just before the thread sleeps is lost. This sender sends a new commit
 * index immediately, has its own heartbeat interval and loses no signals.
 */
final class LogSender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(LogSender.class);
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 20;

  /** While a follower processes a long message, it would seem to be unresponsive. */
  private static final int MAX_ENTRIES = 256;

  private final LogEntries entries;
  private final long heartbeatMillis;
  private final Semaphore signals = new Semaphore(0);
  private long sentCommit = RaftLog.INVALID_LOG_INDEX; // used only by the sender's thread

  LogSender(
      RaftServer.Division division,
      LeaderState leader,
      FollowerInfo follower,
      LogEntries entries,
      Duration heartbeat) {
    super(division, leader, follower);
    follower.setAttemptedToInstallSnapshot(); // a new member needs none if the log is complete
    this.entries = entries;
    heartbeatMillis = heartbeat.toMillis();
  }

  @Override
  public long getCallId() {
    return CallId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return CallId.getComparator();
  }

  @Override
  public void notifyLogAppender() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  @Override
  public long getHeartbeatWaitTimeMs() {
    long sinceLast = getFollower().getLastRpcSendTime().elapsedTimeMs();
    return Math.min(super.getHeartbeatWaitTimeMs(), heartbeatMillis - sinceLast);
  }

  @Override
  public boolean shouldSendAppendEntries() {
    return super.shouldSendAppendEntries() || hasCommitNews();
  }

  private boolean hasCommitNews() {
    long known = Math.min(getRaftLog().getLastCommittedIndex(), getFollower().getMatchIndex());
    return known > sentCommit;
  }

  @Override
  public void run() throws InterruptedException, IOException {
    while (isRunning()) {
      signals.drainPermits(); // first, so that later signals cause another pass
      if (shouldSendAppendEntries()) {
        sendWhatIsMissing();
      } else {
        sleep(getHeartbeatWaitTimeMs());
      }
    }
  }

  private void sleep(long millis) throws InterruptedException {
    var unused = signals.tryAcquire(Math.max(1, millis), TimeUnit.MILLISECONDS);
  }

  private void sendWhatIsMissing() throws InterruptedException, IOException {
    try {
      var tail = entries.tail(getFollower().getNextIndex(), MAX_ENTRIES);
      if (tail == null) {
        install();
      } else {
        send(request(tail.entries(), tail.previous()));
      }
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      LOG.debug("{}: the follower does not respond", this, e);
      if (isRunning()) {
        Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
      }
    }
  }

  private AppendEntriesRequestProto request(
      List<LogEntryProto> sent, @Nullable TermIndex previous) {
    return getLeaderState()
        .newAppendEntriesRequestProto(getFollower(), sent, previous, CallId.getAndIncrement());
  }

  private void send(AppendEntriesRequestProto request) throws IOException {
    resetHeartbeatTrigger();
    var sent = Timestamp.currentTime();
    getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
    var reply = getServerRpc().appendEntries(request);
    getFollower().updateLastRpcResponseTime();
    getFollower().updateLastRespondedAppendEntriesSendTime(sent);
    getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
    answered(request, reply);
    getLeaderState().onAppendEntriesReply(this, reply);
  }

  private void answered(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    switch (reply.getResult()) {
      case SUCCESS -> {
        sentCommit = Math.max(sentCommit, request.getLeaderCommit());
        matched(lastProvenIndex(request));
      }
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case INCONSISTENCY -> {
        long first =
            request.getEntriesCount() == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntries(0).getIndex();
        getFollower().setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
      }
      default ->
          LOG.warn(
              "{}: ignoring the unknown response {} from a follower" + RatisInternals.FAULT_ADVICE,
              this,
              reply.getResult());
    }
  }

  /**
   * Returns the last entry that a follower has for certain once it has accepted the request. A
   * heartbeat has no entries and proves only the previous one that it names.
   */
  private static long lastProvenIndex(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    if (count > 0) {
      return request.getEntries(count - 1).getIndex();
    }
    return request.hasPreviousLog()
        ? request.getPreviousLog().getIndex()
        : RaftLog.INVALID_LOG_INDEX;
  }

  /**
   * Updates the next index and the match index. They may differ by more than one: if the response
   * of a follower was lost, it refuses the same entries when they are sent again, and returns only
   * the next index that it needs.
   */
  private void matched(long index) {
    getFollower().updateNextIndex(index + 1);
    if (getFollower().updateMatchIndex(index)) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  /** Sends a snapshot, after a heartbeat that tells the follower the term. */
  private void install() throws IOException {
    var heartbeat = request(List.of(), entries.base());
    send(heartbeat);
    if (getFollower().getNextIndex() < entries.firstIndex()) {
      matched(((LocalRpc) getServerRpc()).sendSnapshot(heartbeat));
    }
  }
}
