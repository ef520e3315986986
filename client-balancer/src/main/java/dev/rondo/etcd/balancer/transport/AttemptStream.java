package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import dev.rondo.etcd.balancer.limits.Limits.UploadLimits;
import dev.rondo.etcd.balancer.limits.Uploads;
import dev.rondo.etcd.balancer.login.Token;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * An attempt in flight on one connection. As the tracer of its stream, it learns from gRPC whether
 * the request has left this process, and when data arrives. It reports that to the {@link
 * MemberHealth}.
 *
 * <p>gRPC calls the tracer methods on the transport's event loop. Other threads may read the
 * recorded values at any time.
 */
public final class AttemptStream extends ClientStreamTracer {
  /** How far an attempt has come on its way to the server. */
  public enum Progress {
    /** No transport has it, so none of its bytes were sent, however the call ends. */
    NOT_STARTED,
    /**
     * A transport has it, but has not written its headers. If the transport itself ends the call,
     * the server has not seen it. One that the client cancels may still be in the transport's
     * queue.
     */
    STARTED,
    /** The headers were written to the socket. */
    SENT,
    /** The server has sent headers or trailers. */
    ANSWERED,
    /** The server has refused the stream, which guarantees that it did not process the request. */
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
  private volatile long requestBytes; // 0 once they no longer count as on their way
  private volatile Uploads.@Nullable Upload upload; // null unless the request is large
  private volatile long allowance; // for its request and the uploads ahead of that
  private volatile int openSince = -1; // the oldest request of a stream since its last message
  private boolean hasTrailers; // used on the event loop
  private int evictions; // used in the synchronization context
  private int copies; // likewise
  private long staysUntil; // likewise; the age at which a planned move is enforced

  AttemptStream(CallAttempt attempt, EndpointConnection connection, int number) {
    this.attempt = attempt;
    this.connection = connection;
    this.health = connection.health();
    this.clock = health.clock();
    this.message = new ArrivingMessage(clock);
    this.number = number;
    this.startTerm = Math.max(connection.term(), attempt.knownTerm()); // an idle one is outdated
    this.start = clock.now();
    this.startNanos = clock.nanoTime();
  }

  public CallAttempt attempt() {
    return attempt;
  }

  public CallAttempt.Kind kind() {
    return attempt.kind();
  }

  /** Returns the place of this stream among those of its connection. */
  int number() {
    return number;
  }

  public EndpointConnection connection() {
    return connection;
  }

  /** Returns when the attempt was handed to its endpoint. */
  public long startNanos() {
    return startNanos;
  }

  /** Returns whether the monitor has to look here again, although the member may owe nothing. */
  boolean needsTicks() {
    return message.isIncomplete()
        || attempt.evictionReason() != null
        || mayWaitForToken()
        || (isLogin() && hasMetElection());
  }

  WaitingRequest report() {
    return new WaitingRequest(
        purpose(), startNanos, age(), waited(), requestBytes, attempt.earlierEvictions());
  }

  private Purpose purpose() {
    if (isWrite()) {
      return kind() == CallAttempt.Kind.WRITE ? Purpose.PLAIN_WRITE : Purpose.REPEATABLE_WRITE;
    } else if (mayMove()) {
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

  /** Returns the time in the ticks since the attempt was handed to its endpoint. */
  public long age() {
    return clock.since(start);
  }

  /** Returns the time since the request should have arrived; negative before that. */
  public long waited() {
    return age() - allowance;
  }

  /** As {@link #waited}, with later uploads. They slow a request down, while probes get past. */
  public long waitedAfterAllUploads() {
    Uploads uploads = health.signs().uploads();
    return uploads.hasArrived(startNanos, upload)
        ? waited()
        : Math.min(waited(), age() - uploads.allowance());
  }

  /** Returns whether the member has shown a later Raft term since the attempt began. */
  public boolean hasMetElection() {
    return connection.term() > startTerm;
  }

  /** Returns whether a request was sent, and no response has begun to arrive. */
  public boolean isUnanswered() {
    return hasRequest && !hasResponse;
  }

  /** Returns whether etcd may not have got past the token of this attempt. */
  private boolean mayWaitForToken() {
    Token token = attempt.token();
    return token != null && token.isSimple() && isUnanswered();
  }

  /** Returns the token of this attempt if that is late, and may wait for it; or else null. */
  public @Nullable Token awaitedToken() {
    return mayWaitForToken() && age() >= Limits.ProbeLimits.TOKEN_CHECK_DELAY
        ? attempt.token()
        : null;
  }

  /** Gives this request, and those behind it, no more time for its upload. */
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

  /** Returns whether this is a read that another endpoint may serve, with no response arriving. */
  public boolean mayMove() {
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

  /** Returns whether this read may be copied, and has had no response since before this time. */
  public boolean isReadWaitingSince(ReadPath path, long nanoTime) {
    return attempt.hedge() != null
        && nanoTime - startNanos >= 0
        && progress != Progress.ANSWERED
        && attempt.request().requiredMember().path() == path;
  }

  /** Returns how many copies of this read were sent. */
  public int copies() {
    return copies;
  }

  public void copySent() {
    copies++;
  }

  /** Returns whether the attempt was told to end. */
  public boolean isEvicted() {
    return evictions > 0;
  }

  /** Returns whether a message has begun to arrive, and its rest is missing. */
  public boolean hasIncompleteMessage() {
    return message.isIncomplete();
  }

  /** Returns whether a message has been arriving for this long, and has not got stuck. */
  boolean isReceivingFor(long time) {
    return message.hasLasted(time);
  }

  /** Lets the owner of a long-lived stream choose when it is evicted, within a short time. */
  void planMove(Status why) {
    MonitoredStream stream = attempt.monitoredStream();
    if (stream != null) {
      staysUntil = age() + MoveLimits.PLANNED_MOVE;
      stream.planMove(() -> attempt.evict(why));
    }
  }

  /**
   * Moves a stream whose connection stays open. Its owner first gets the time of a planned move.
   * Called at each tick until the stream has ended.
   */
  public void leave(Status why) {
    if (staysUntil == 0) {
      planMove(why);
    } else if (!isPreparingMove()) {
      evict(why);
    }
  }

  boolean isPreparingMove() {
    return age() < staysUntil && attempt.evictionReason() == null;
  }

  /**
   * Evicts the attempt. Called again at each tick while it is in flight. If gRPC has not ended it
   * in time, its event loop has ended or is blocked.
   */
  public void evict(Status why) {
    if (++evictions * TICK <= MoveLimits.EVICTION) {
      attempt.evict(why);
    } else {
      end(why);
      attempt.eventLoopEnded();
    }
  }

  /** Ends the attempt without gRPC. */
  void end(Status why) {
    attempt.end(why);
    remove();
  }

  /**
   * Stops counting the attempt as in flight. If a call is cancelled just as it leaves gRPC's queue,
   * gRPC creates its stream and never closes it.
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
  }

  @Override
  public void outboundMessage(int sequence) {
    if (kind() == CallAttempt.Kind.STREAM) {
      health.signs().expectResponse();
      if (openSince < 0) {
        openSince = clock.now();
      }
    }
  }

  @Override
  public void outboundWireSize(long bytes) {
    if (hasRequest) {
      return; // the requests of a long-lived stream are small
    }
    if (bytes > UploadLimits.MAX_SMALL_BYTES) {
      upload = health.signs().uploads().start(bytes);
    }
    allowance = health.signs().uploads().allowance();
    requestBytes = bytes;
    hasRequest = true;
    if (upload != null && !connection.contains(this)) { // it was removed meanwhile
      endAllowance();
    }
  }

  @Override
  public void inboundHeaders() {
    progress = Progress.ANSWERED;
    health.signs().dataReceived();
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
    health.signs().dataReceived();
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
      health.signs().expectResponse();
    } else if (!isEndedByMember && isUnanswered() && attempt.evictionReason() == null) {
      connection.doubt(attempt.token());
    }
    if (status.isOk()) {
      reportSuccess();
    }
  }

  private void reportSuccess() {
    long took = clock.nanoTime() - startNanos;
    health.signs().responded(took);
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

  /** Returns for how long a request of a long-lived stream has been open; -1 if none is. */
  public long openFor() {
    int since = openSince;
    return since < 0 ? -1 : clock.since(since);
  }
}
