package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.Limits.UploadLimits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.health.Uploads;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 stream of a {@link CallAttempt} that is in flight on one connection. This class is the
 * stream's gRPC tracer, so it learns whether the request has left this process, and when response
 * data arrives. The first fact decides whether a failed write can safely be retried. The second is
 * reported to the connection's {@link MemberHealth} as evidence that the member is alive.
 *
 * <p>gRPC calls the tracer methods on the transport's event loop. Other threads may read the
 * recorded values at any time. Durations are in nanoseconds.
 */
public final class AttemptStream extends ClientStreamTracer {
  /** How far an attempt has got, which determines whether the server may have processed it. */
  public enum Progress {
    /**
     * The attempt has not been handed to a gRPC transport. None of its bytes have been sent,
     * whatever status the call ends with.
     */
    NOT_STARTED,
    /**
     * A transport has the attempt, but has not written its headers yet. If the transport fails the
     * call at this stage, the server has not seen the request. If the client cancels the call,
     * there is no such guarantee, because the request may still be in the transport's write queue.
     */
    STARTED,
    /** The headers were written to the socket. */
    SENT,
    /** The server has sent headers or trailers. */
    ANSWERED,
    /**
     * The server has refused the HTTP/2 stream, which guarantees that it did not process the
     * request.
     */
    REFUSED
  }

  private final CallAttempt attempt;
  private final EndpointConnection connection;
  private final MemberHealth health;
  private final TickClock clock;
  private final ArrivingMessage message;
  private final int number;
  private final int start; // in ticks
  private final long startNanos;
  private final long startTerm;
  private volatile Progress progress = Progress.STARTED;
  private volatile boolean hasRequest;
  private volatile boolean hasResponse;
  private volatile long requestBytes; // 0 once the request no longer counts as in transit
  private volatile Uploads.@Nullable Upload upload; // null unless the request is large
  private volatile long allowance; // extra time to upload this and earlier requests
  private volatile int openSince = -1; // in ticks; see openFor()
  private boolean hasTrailers; // confined to the event loop
  private int evictions; // confined to gRPC's synchronization context
  private int hedges; // confined to gRPC's synchronization context
  // The age at which a planned failover is enforced. Confined to gRPC's synchronization context.
  private long plannedFailoverDeadline;

  // The age at which the owner of a watch stream is next urged to fail over. Confined likewise.
  private long nextUrge;

  AttemptStream(CallAttempt attempt, EndpointConnection connection, int number) {
    this.attempt = attempt;
    this.connection = connection;
    this.health = connection.health();
    this.clock = health.clock();
    this.message = new ArrivingMessage(clock);
    this.number = number;
    // The connection's own Raft term may be outdated if the connection has been idle.
    this.startTerm = Math.max(connection.term(), attempt.knownTerm());
    this.start = clock.now();
    this.startNanos = clock.nanoTime();
  }

  public CallAttempt attempt() {
    return attempt;
  }

  public CallAttempt.Kind kind() {
    return attempt.kind();
  }

  /** Returns the sequence number of this stream on its connection, starting at 1. */
  int number() {
    return number;
  }

  public EndpointConnection connection() {
    return connection;
  }

  /** Returns the clock's {@code nanoTime} at which the attempt was handed to its connection. */
  public long startNanos() {
    return startNanos;
  }

  /**
   * Returns whether the monitor must check this attempt again at the next tick, even if the member
   * has no response outstanding.
   */
  boolean needsTicks() {
    return message.isIncomplete()
        || attempt.evictionReason() != null
        || mayWaitForToken()
        || (isLogin() && hasSeenElection());
  }

  WaitingRequest report() {
    return new WaitingRequest(
        purpose(), startNanos, age(), waited(), requestBytes, attempt.earlierEvictions());
  }

  private Purpose purpose() {
    if (isWrite()) {
      return kind() == CallAttempt.Kind.WRITE ? Purpose.PLAIN_WRITE : Purpose.REPEATABLE_WRITE;
    } else if (mayFailOver()) {
      return attempt.request().requiredMember() == RequiredMember.QUORUM
          ? Purpose.LINEARIZABLE_READ
          : Purpose.READ;
    }
    return switch (kind()) {
      case LOGIN -> Purpose.LOGIN;
      case BLOCKING -> Purpose.DEFRAGMENTATION;
      case STREAM -> hasWatches() ? Purpose.WATCHES : Purpose.RENEWALS;
      case READ, WRITE, DOWNLOAD -> Purpose.OTHER_CALL;
    };
  }

  boolean hasWatches() {
    MonitoredStream stream = attempt.monitoredStream();
    return stream != null && !stream.isRenewal();
  }

  Progress progress() {
    return progress;
  }

  /**
   * Returns the time since the attempt was handed to its connection. The time is counted in whole
   * ticks, and returned in nanoseconds.
   */
  public long age() {
    return clock.since(start);
  }

  /**
   * Returns how long the attempt has been waiting, not counting the extra time for uploading its
   * request and the large requests ahead of it. The result is negative while the request may still
   * be in transit.
   */
  public long waited() {
    return age() - allowance;
  }

  /**
   * Returns {@link #waited}, but also deducts the extra time for large requests that were sent
   * after this one. Those uploads can slow this request down while probes still get through, so an
   * answered probe does not prove that this request has arrived.
   */
  public long waitedAfterAllUploads() {
    Uploads uploads = health.liveness().uploads();
    return uploads.hasArrived(startNanos, upload)
        ? waited()
        : Math.min(waited(), age() - uploads.allowance());
  }

  /**
   * Returns whether a response on this connection has reported a higher Raft term than was known
   * when the attempt began, which indicates an etcd election.
   */
  public boolean hasSeenElection() {
    return connection.term() > startTerm;
  }

  /** Returns whether a request was sent, and no response has begun to arrive. */
  public boolean isUnanswered() {
    return hasRequest && !hasResponse;
  }

  /**
   * Returns whether the attempt may be hanging because of its authentication token. A simple token
   * (etcd's default kind) contains a Raft index, and etcd does not answer until the member has
   * reached that index. With a token from before a restore, the request can therefore hang.
   */
  private boolean mayWaitForToken() {
    Token token = attempt.token();
    return token != null && token.isSimple() && isUnanswered();
  }

  /**
   * Returns this attempt's token if the attempt is overdue and the token may be the cause, and null
   * otherwise.
   */
  public @Nullable Token awaitedToken() {
    return mayWaitForToken() && age() >= Limits.ProbeLimits.TOKEN_CHECK_DELAY
        ? attempt.token()
        : null;
  }

  /**
   * Cancels the extra time that this request's upload gives to the request itself and to the
   * requests queued behind it.
   */
  void endAllowance() {
    allowance = 0;
    endUpload(/* isAnswered= */ false);
  }

  private void endUpload(boolean isAnswered) {
    requestBytes = 0;
    Uploads.Upload large = upload;
    if (large != null) {
      large.end(isAnswered);
    }
  }

  /**
   * Returns whether this attempt can fail over: it is safe to repeat ({@link
   * CallAttempt.Kind#READ}), is not pinned to one member, and is not currently receiving its
   * response.
   */
  public boolean mayFailOver() {
    return kind() == CallAttempt.Kind.READ
        && attempt.request().pinned() == null
        && !isReceivingFor(0);
  }

  public boolean isLogin() {
    return kind() == CallAttempt.Kind.LOGIN;
  }

  /** Returns whether this is a call that the leader has to commit. */
  public boolean isWrite() {
    return attempt.isWrite();
  }

  /**
   * Returns whether this is a read on {@code path} that may be hedged, that started no later than
   * {@code nanoTime}, and that is still unanswered.
   */
  public boolean isReadWaitingSince(ReadPath path, long nanoTime) {
    return attempt.hedge() != null
        && nanoTime - startNanos >= 0
        && progress != Progress.ANSWERED
        && attempt.request().requiredMember().path() == path;
  }

  /** Returns how often this read has been hedged. */
  public int hedges() {
    return hedges;
  }

  public void hedgeSent() {
    hedges++;
  }

  /** Returns whether {@link #evict} has been called. The attempt may still be in flight. */
  public boolean isEvicted() {
    return evictions > 0;
  }

  /** Returns whether a response message has begun to arrive but is not complete yet. */
  public boolean hasIncompleteMessage() {
    return message.isIncomplete();
  }

  /**
   * Returns whether a response message has been arriving for at least {@code time}, and is still
   * making progress.
   */
  boolean isReceivingFor(long time) {
    return message.hasLasted(time);
  }

  /**
   * Starts a planned failover if this is a long-lived stream. The stream's owner gets up to {@link
   * FailoverLimits#PLANNED_FAILOVER} to prepare, and chooses when within that time the stream is
   * evicted.
   */
  void planFailover(Status why) {
    MonitoredStream stream = attempt.monitoredStream();
    if (stream != null) {
      plannedFailoverDeadline = age() + FailoverLimits.PLANNED_FAILOVER;
      stream.planFailover(() -> attempt.evict(why));
    }
  }

  /**
   * Forces a long-lived stream to fail over although its connection stays open. The first call
   * starts a {@linkplain #planFailover planned failover}, and a later call evicts the stream once
   * the owner's time is up. Must be called at each tick until the stream has ended.
   */
  public void leave(Status why) {
    if (plannedFailoverDeadline == 0) {
      planFailover(why);
    } else if (!isPreparingFailover()) {
      evict(why);
    }
  }

  boolean isPreparingFailover() {
    return age() < plannedFailoverDeadline && attempt.evictionReason() == null;
  }

  /**
   * Evicts the attempt, which means cancelling it so that the call can be retried on another
   * member. The monitor calls this method again at each tick while the attempt is still in flight.
   * If gRPC has not closed the attempt within {@link FailoverLimits#EVICTION}, the event loop must
   * have terminated or be blocked. This method then fails the attempt directly, and reports the
   * broken event loop.
   */
  public void evict(Status why) {
    if (++evictions * TICK <= FailoverLimits.EVICTION) {
      attempt.evict(why);
    } else {
      end(why);
      attempt.eventLoopEnded();
    }
  }

  /**
   * Evicts a long-lived stream, except for its stranded watches. A watch is stranded if etcd has
   * compacted the revision from which it would resume, so that a failover would end it. Only the
   * stream's owner can tell which watches those are, so this method urges the owner repeatedly to
   * fail over all that it can. Must be called at each tick until the stream has ended.
   */
  public void evictUnlessStranded(Status why) {
    MonitoredStream stream = attempt.monitoredStream();
    if (stream == null || stream.isRenewal() || attempt.evictionReason() != null) {
      evict(why);
    } else if (age() >= nextUrge) {
      nextUrge = age() + Limits.REPEAT;
      stream.urgeFailover(() -> attempt.evict(why));
    }
  }

  /** Fails the attempt directly, without waiting for gRPC to close it. */
  void end(Status why) {
    attempt.end(why);
    remove();
  }

  /**
   * Stops counting the attempt as in flight. This is also called when the call ends, because {@link
   * #streamClosed} is not enough: if a call is cancelled just as it leaves gRPC's queue, gRPC
   * creates its stream and never closes it.
   */
  void remove() {
    connection.remove(this);
    endUpload(/* isAnswered= */ false);
  }

  @Override
  public void outboundHeaders() {
    if (progress == Progress.STARTED) {
      progress = Progress.SENT;
    }
    if (isSentBatch()) {
      connection.forgetAbandoned(this);
    }
  }

  /** Returns whether this is a batch of gets that has left gRPC's write queue. */
  boolean isSentBatch() {
    return attempt.isBatchOfGets() && progress != Progress.STARTED;
  }

  @Override
  public void outboundMessage(int sequence) {
    if (kind() == CallAttempt.Kind.STREAM) {
      health.liveness().expectResponse();
      if (openSince < 0) {
        openSince = clock.now();
      }
    }
  }

  @Override
  public void outboundWireSize(long bytes) {
    if (hasRequest) {
      return; // only long-lived streams send further requests, and those are small
    }
    if (bytes > UploadLimits.MAX_SMALL_BYTES) {
      upload = health.liveness().uploads().start(bytes);
    }
    allowance = health.liveness().uploads().allowance();
    requestBytes = bytes;
    hasRequest = true;
    if (upload != null && !connection.contains(this)) { // the attempt has already been removed
      endAllowance();
    }
  }

  @Override
  public void inboundHeaders() {
    progress = Progress.ANSWERED;
    health.liveness().dataReceived();
  }

  @Override
  public void inboundMessage(int sequence) {
    message.begin();
    hasResponse = true;
    endUpload(/* isAnswered= */ true);
    if (openSince >= 0) {
      openSince = -1;
    }
  }

  @Override
  public void inboundWireSize(long bytes) { // called for each part of a message
    message.addPart();
    if (kind() != CallAttempt.Kind.STREAM) {
      connection.inbound().countResponse(bytes);
    }
    health.liveness().dataReceived();
  }

  @Override
  public void inboundMessageRead(int sequence, long wireSize, long size) {
    message.end();
    connection.inbound().responseArrived();
  }

  @Override
  public void inboundTrailers(Metadata trailers) {
    progress = Progress.ANSWERED;
    hasTrailers = true;
  }

  @Override
  public void streamClosed(Status status) {
    if (progress != Progress.ANSWERED && FailureReason.isRefusedStream(status)) {
      progress = Progress.REFUSED;
    }
    remove();
    boolean isEndedByMember = connection.inbound().streamClosed(status, hasTrailers);
    if (FailureReason.isProxyError(status)) {
      health.liveness().expectResponse();
    } else if (!isEndedByMember && isUnanswered() && attempt.evictionReason() == null) {
      connection.suspectToken(attempt.token());
    }
    if (status.isOk()) {
      reportSuccess();
    }
  }

  private void reportSuccess() {
    long took = clock.nanoTime() - startNanos;
    health.liveness().responded(took);
    if (kind() == CallAttempt.Kind.READ) {
      health.calls(/* areWrites= */ false).add(age());
    }
    if (isWrite()) {
      health.calls(/* areWrites= */ true).add(age());
    }
    if (isLogin()) {
      health.loggedIn(took);
    }
    if (attempt.confirmsQuorum()) {
      health.confirmations().quorumShown();
    }
    if (attempt.confirmsRevision()) {
      health.confirmations().revisionShown(startNanos, took);
    }
    if (attempt.hedge() != null) {
      health.readCompleted(attempt.request().requiredMember().path(), took);
    }
  }

  /**
   * Returns how long a long-lived stream has been waiting for a response, counted from the first
   * request that it sent after the last message that it received. Returns -1 if there is no such
   * request.
   */
  public long openFor() {
    int since = openSince;
    return since < 0 ? -1 : clock.since(since);
  }
}
