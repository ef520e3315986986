package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.limits.Uploads;
import dev.rondo.etcd.balancer.login.Token;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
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

  /** The oldest request of a long-lived stream after which no message has arrived. */
  public record OpenRequest(int tick, long nanoTime) {}

  private static final int GRACE_TICKS = 20;

  /** The time for a planned move. It is short, because etcd's shutdown waits for the stream. */
  private static final int MOVE_TICKS = LivenessSettings.ticks(Duration.ofMillis(500));

  /**
   * A message is stuck after a pause of this length, plus twice the time for which it was arriving.
   */
  private static final int MIN_STUCK_TICKS = LivenessSettings.ticks(Duration.ofMillis(200));

  private static final int MAX_STUCK_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));

  private final CallAttempt attempt;
  private final EndpointConnection connection;
  private final MemberHealth health;
  private final int number;
  private final int start; // in ticks
  private final long startNanos;
  private final long startTerm;
  private volatile Progress progress = Progress.STARTED;
  private volatile boolean hasRequest;
  private volatile boolean hasResponse;
  private volatile long requestBytes; // 0 once they no longer count as on their way
  private volatile Uploads.@Nullable Upload upload; // null unless the request is large
  private volatile int allowance; // in ticks, for its request and the uploads ahead of that
  private volatile int receivingSince = -1; // when the current message began to arrive; -1 for none
  private volatile int lastPartAt; // when the latest part of a message arrived
  private volatile @Nullable OpenRequest openRequest; // of a long-lived stream
  private boolean hasTrailers; // used on the event loop
  private int evictions; // used in the synchronization context
  private int copies; // likewise
  private int staysUntil; // likewise; the tick at which a planned move is enforced

  AttemptStream(CallAttempt attempt, EndpointConnection connection, int number) {
    this.attempt = attempt;
    this.connection = connection;
    this.health = connection.health();
    this.number = number;
    this.startTerm = connection.term();
    this.start = connection.now();
    this.startNanos = health.context().clock().nanoTime();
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

  MemberKey member() {
    return connection.member();
  }

  public EndpointConnection connection() {
    return connection;
  }

  /** Returns when the attempt was handed to its endpoint. */
  public long startNanos() {
    return startNanos;
  }

  /** Returns the request for which a long-lived stream awaits a response; null if there is none. */
  public @Nullable OpenRequest openRequest() {
    return openRequest;
  }

  /**
   * Returns whether this is a long-lived stream on which nothing is awaited. etcd never answers
   * some requests, so a later confirmation of the member counts too.
   */
  public boolean isQuietStream() {
    OpenRequest open = openRequest;
    return kind() == CallAttempt.Kind.STREAM
        && receivingSince < 0
        && attempt.evictionReason() == null
        && !mayWaitForToken()
        && (open == null || health.freshness().isCurrentAt(open.nanoTime()));
  }

  Progress progress() {
    return progress;
  }

  /** Returns the number of ticks since the attempt was handed to its endpoint. */
  public int age(int now) {
    return now - start;
  }

  /** Returns the ticks since the request should have arrived; negative before that. */
  public int waited(int now) {
    return age(now) - allowance;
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
    return mayWaitForToken() && age() >= Limits.LATE ? attempt.token() : null;
  }

  /** Gives this request, and those behind it, no more time for its upload. */
  void endAllowance() {
    allowance = 0;
    endUpload(/* isAnswered= */ false);
  }

  long requestBytes() {
    return requestBytes;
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
        && !isArriving(connection.now());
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

  /** Returns whether a large message is arriving, and has not got stuck on its way. */
  boolean isReceiving(int now) {
    return receivingTicks(now) > 1 && isArriving(now);
  }

  private boolean isArriving(int now) {
    int ticks = receivingTicks(now);
    int pause = now - lastPartAt;
    return ticks >= 0 && pause < Math.min(MIN_STUCK_TICKS + 2 * (ticks - pause), MAX_STUCK_TICKS);
  }

  /** Returns for how many ticks a message has been arriving; -1 for none. */
  int receivingTicks(int now) {
    int since = receivingSince;
    return since < 0 ? -1 : now - since;
  }

  /** Lets the owner of a long-lived stream choose when it is evicted, within a short time. */
  void planMove(Status why) {
    MonitoredStream stream = attempt.monitoredStream();
    if (stream != null) {
      staysUntil = connection.now() + MOVE_TICKS;
      stream.planMove(() -> attempt.evict(why));
    }
  }

  boolean isPreparingMove() {
    return connection.now() < staysUntil && attempt.evictionReason() == null;
  }

  /**
   * Evicts the attempt. Called again at each tick while it is in flight. If gRPC has not ended it
   * after {@code GRACE_TICKS} calls, its event loop has ended or is blocked.
   */
  public void evict(Status why) {
    if (++evictions <= GRACE_TICKS) {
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
      health.expectResponse();
      if (openRequest == null) {
        openRequest = new OpenRequest(connection.now(), health.context().clock().nanoTime());
      }
    }
  }

  @Override
  public void outboundWireSize(long bytes) {
    if (hasRequest) {
      return; // the requests of a long-lived stream are small
    }
    if (bytes > Uploads.MAX_SMALL_BYTES) {
      upload = health.uploads().start(bytes);
    }
    allowance = health.uploads().allowance();
    requestBytes = bytes;
    hasRequest = true;
    if (upload != null && !connection.has(this)) { // it was removed meanwhile
      endAllowance();
    }
  }

  @Override
  public void inboundHeaders() {
    progress = Progress.ANSWERED;
    health.dataReceived();
  }

  @Override
  public void inboundMessage(int sequence) {
    lastPartAt = connection.now();
    receivingSince = lastPartAt;
    hasResponse = true;
    endUpload(/* isAnswered= */ true);
    if (openRequest != null) {
      openRequest = null;
    }
  }

  @Override
  public void inboundWireSize(long bytes) { // called for each part of a message
    int now = connection.now();
    if (lastPartAt != now) {
      lastPartAt = now;
    }
    health.dataReceived();
  }

  @Override
  public void inboundMessageRead(int sequence, long wireSize, long size) {
    receivingSince = -1;
    health.dataReceived(); // an empty message has no parts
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
    if (hasTrailers && FailureReason.isSignOfLife(status)) {
      health.dataReceived();
    } else if (FailureReason.isProxyError(status)) {
      health.expectResponse();
    } else if (isUnanswered() && attempt.evictionReason() == null) {
      connection.doubt(attempt.token());
    }
    if (status.isOk()) {
      reportSuccess();
    }
  }

  private void reportSuccess() {
    HealthContext context = health.context();
    if (kind() == CallAttempt.Kind.READ) {
      context.slowReads().completed(age(connection.now()));
    }
    if (isWrite()) {
      context.slowWrites().completed(age(connection.now()));
    }
    if (attempt.confirmsQuorum()) {
      health.quorum().confirm();
    }
    long end = context.clock().nanoTime();
    health.responseTime().responded(end - startNanos);

    if (attempt.confirmsRevision()) {
      health.freshness().callSucceeded(startNanos, end);
    }
    if (attempt.hedge() != null) {
      health.readCompleted(attempt.request().requiredMember().path(), end - startNanos);
    }
  }

  public long age() {
    return age(connection.now()) * TICK;
  }

  public long waited() {
    return waited(connection.now()) * TICK;
  }

  /** Returns for how long a request of a long-lived stream has been open; -1 if none is. */
  public long openFor() {
    OpenRequest open = openRequest;
    return open == null ? -1 : health.context().clock().since(open.tick());
  }
}
