package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send a call to a member. A call makes one attempt, and another for each retry. The
 * attempt is passed along in gRPC's call options, and tells the picker which endpoints it may use.
 * Once it has a connection, its {@link AttemptStream} records what happens on the wire.
 *
 * <p>The client can stop an attempt in two ways. It can {@linkplain #withdraw withdraw} an attempt
 * that is still waiting for a connection, which guarantees that nothing is sent. Or it can
 * {@linkplain #evict evict} an attempt from its member, which cancels the attempt so that the call
 * can be retried on another member.
 *
 * <p>Thread-safe once the attempt has started. The setters must be called before that.
 */
public final class CallAttempt {
  /** The kind of request, which determines when the attempt may fail over to another member. */
  public enum Kind {
    /**
     * A unary call that is safe to repeat: a read, or a write that may be retried. It may fail over
     * when its response is overdue.
     */
    READ,
    /**
     * A write that is not safe to repeat. If the client gives it up after it has been sent, its
     * outcome is unknown.
     */
    WRITE,
    /**
     * An authentication request. It fails over only if its member stays silent or has no quorum.
     */
    LOGIN,
    /**
     * A defragmentation request, during which the member answers no other requests. It is never
     * evicted.
     */
    BLOCKING,
    /**
     * A call whose response consists of many messages, such as a snapshot. It can complete only on
     * the endpoint where it began.
     */
    DOWNLOAD,
    /** A long-lived stream for watches or lease renewals, which may be idle for a long time. */
    STREAM
  }

  /** The state of the attempt in the picker. {@code PICKED} and {@code WITHDRAWN} are final. */
  private enum Pick {
    NEW,
    /** The picker found no suitable connection, so the attempt is waiting in gRPC's queue. */
    WAITING,
    PICKED,
    /** The attempt was withdrawn before it got a connection, and will never be sent. */
    WITHDRAWN
  }

  private static final CallOptions.Key<CallAttempt> KEY =
      CallOptions.Key.create("dev.rondo.etcd.attempt");

  private final PickRequest request;
  private final Kind kind;
  private final @Nullable PendingWrite write;
  private final @Nullable Duration silenceTimeout;
  private final AtomicReference<Pick> pick = new AtomicReference<>(Pick.NEW);
  private @Nullable GuardedCall<?, ?> call; // set before the attempt starts
  private Runnable onEventLoopEnded = () -> {}; // set together with call
  private int earlierEvictions; // set before the attempt starts
  private Set<Rpc.Trait> traits = Set.of(); // set before the attempt starts
  private @Nullable MonitoredStream monitoredStream; // set before the attempt starts
  private @Nullable Hedge hedge; // set before the attempt starts
  private @Nullable Token token; // set before the attempt starts
  private boolean isRead; // set before the attempt starts
  private boolean isHedge; // set before the attempt starts
  private long knownTerm; // set before the attempt starts
  private volatile @Nullable EndpointConnection streamSource;
  private volatile @Nullable AttemptStream stream; // the latest; null until gRPC creates one
  private volatile @Nullable Status evictionReason;

  /**
   * Creates an attempt.
   *
   * @param request which endpoints the attempt may use
   * @param kind the kind of request
   * @param write detects whether the cluster has lost the request; null if the attempt never counts
   *     as lost
   * @param silenceTimeout how long the member may be silent before the client gives up an attempt
   *     that {@linkplain #waitsForResponse keeps waiting after a disconnect}. If null, the attempt
   *     waits until other members show that the cluster works without that member
   */
  public CallAttempt(
      PickRequest request,
      Kind kind,
      @Nullable PendingWrite write,
      @Nullable Duration silenceTimeout) {
    this.silenceTimeout = silenceTimeout;
    this.request = request;
    this.kind = kind;
    this.write = write;
  }

  /**
   * Sets the gRPC call to cancel when the attempt is evicted.
   *
   * @param onEventLoopEnded runs if gRPC does not close the call in time after it has been
   *     cancelled
   */
  void setCall(GuardedCall<?, ?> call, Runnable onEventLoopEnded) {
    this.call = call;
    this.onEventLoopEnded = onEventLoopEnded;
  }

  /**
   * Sets the properties that only an attempt at a unary call has.
   *
   * @param earlierEvictions how many earlier attempts of the same call were evicted
   * @param hedge the hedged read that this attempt belongs to, as the original or as a copy; null
   *     if the call may not be hedged. Only reads that may be hedged are timed for the detection of
   *     slow members
   * @param isHedge whether this attempt is the extra copy of a hedged read
   */
  public void setUnary(
      Rpc<?, ?> rpc, int earlierEvictions, @Nullable Hedge hedge, boolean isHedge) {
    this.traits = rpc.traits();
    this.isRead = rpc.kind() == Rpc.Idempotency.READ;
    this.earlierEvictions = earlierEvictions;
    this.hedge = hedge;
    this.isHedge = isHedge;
  }

  /**
   * Returns how many earlier attempts of the same call were evicted. Each eviction gives the next
   * attempt more time, because the call may be slow on all members.
   */
  public int earlierEvictions() {
    return earlierEvictions;
  }

  public void setToken(@Nullable Token given) {
    token = given;
  }

  /** Returns the authentication token that the attempt carries, or null if it has none. */
  public @Nullable Token token() {
    return token;
  }

  /** Sets the Raft term that the cluster is known to have reached. */
  public void setKnownTerm(long term) {
    knownTerm = term;
  }

  long knownTerm() {
    return knownTerm;
  }

  /**
   * Returns whether a successful response proves that the member has applied all changes that were
   * committed before the attempt began.
   */
  boolean confirmsRevision() {
    return traits.contains(Rpc.Trait.CONFIRMED_REVISION);
  }

  boolean isDirectOnly() {
    return traits.contains(Rpc.Trait.DIRECT_ONLY);
  }

  /** Sets the long-lived stream that this attempt belongs to. Only for {@link Kind#STREAM}. */
  public void setMonitoredStream(MonitoredStream given) {
    monitoredStream = given;
  }

  /** Returns the long-lived stream that this attempt belongs to, or null for other attempts. */
  public @Nullable MonitoredStream monitoredStream() {
    return monitoredStream;
  }

  private boolean needsQuorum() {
    return !traits.contains(Rpc.Trait.WITHOUT_QUORUM);
  }

  /** Returns whether this is a call that the leader has to commit. */
  boolean isWrite() {
    return needsQuorum()
        && request.requiredMember() == RequiredMember.LEADER
        && (kind == Kind.WRITE || kind == Kind.READ);
  }

  public boolean isBatchOfGets() {
    return traits.contains(Rpc.Trait.BATCH_OF_GETS);
  }

  /** Returns whether this is a unary call that changes nothing. */
  boolean isRead() {
    return isRead;
  }

  /** Returns whether a successful response proves that the member has a quorum. */
  boolean confirmsQuorum() {
    return isWrite()
        || (needsQuorum()
            && kind == Kind.READ
            && request.requiredMember() == RequiredMember.QUORUM);
  }

  /**
   * Returns the handle with which this read can be hedged. Returns null if the call may not be
   * hedged, if this attempt is itself a copy, or if the read is already over.
   */
  public @Nullable Hedge hedge() {
    return isHedge || isSuperseded() ? null : hedge;
  }

  public boolean isHedge() {
    return isHedge;
  }

  /**
   * Returns whether this attempt belongs to a hedged read that is already over, usually because
   * another request was answered first. Nobody is waiting for this attempt then.
   */
  public boolean isSuperseded() {
    return hedge != null && hedge.isOver();
  }

  /** Returns a copy of {@code options} that carries this attempt to the picker and the tracer. */
  public CallOptions addTo(CallOptions options) {
    return options.withOption(KEY, this);
  }

  public static @Nullable CallAttempt of(CallOptions options) {
    return options.getOption(KEY);
  }

  /**
   * Records that the picker has found no connection for the attempt. Returns false if this was the
   * attempt's first pick, and true otherwise.
   */
  public boolean markWaiting() {
    return !pick.compareAndSet(Pick.NEW, Pick.WAITING);
  }

  /**
   * Records that the picker has chosen a connection. Returns false if the attempt has already been
   * withdrawn, and so must not be sent.
   */
  boolean markPicked() {
    return pick.updateAndGet(now -> now == Pick.WITHDRAWN ? now : Pick.PICKED) == Pick.PICKED;
  }

  /**
   * Prevents the attempt from being sent, unless the picker has already chosen a connection for it.
   * Unlike cancelling a gRPC call, this takes effect immediately.
   *
   * @return whether the attempt is now guaranteed never to be sent
   */
  public boolean withdraw() {
    return pick.updateAndGet(now -> now == Pick.PICKED ? now : Pick.WITHDRAWN) == Pick.WITHDRAWN;
  }

  /** Records that the caller has given up; see {@link AbandonedReads}. */
  public void abandoned() {
    AttemptStream last = stream;
    if (last != null && isRead) {
      last.connection().abandoned(last);
    }
  }

  /**
   * Records the stream that gRPC has created for this attempt. If gRPC retries the attempt by
   * itself, each new stream replaces the previous one.
   */
  void started(AttemptStream started) {
    stream = started;
  }

  /** Returns the attempt's latest stream, or null if gRPC has not created one yet. */
  public @Nullable AttemptStream stream() {
    return stream;
  }

  /** Returns the member of the attempt's latest stream, or null if there is no stream yet. */
  public @Nullable MemberKey member() {
    AttemptStream last = stream;
    return last == null ? null : last.connection().member();
  }

  /** Returns the health of the attempt's {@link #member}, or null if there is no stream yet. */
  public @Nullable MemberHealth health() {
    AttemptStream last = stream;
    return last == null ? null : last.connection().health();
  }

  /** Passes a response header to {@link EndpointConnection#respondedBy}. */
  public boolean respondedBy(ResponseHeader header) {
    AttemptStream last = stream;
    return last == null || last.connection().respondedBy(header);
  }

  /** Returns how far the attempt has got. The result is final once the gRPC call is closed. */
  public AttemptStream.Progress progress() {
    AttemptStream last = stream;
    return last == null ? AttemptStream.Progress.NOT_STARTED : last.progress();
  }

  /**
   * Returns the connection on which the attempt holds or is waiting for one of the {@link
   * StreamPermits}. Returns null if there is no such connection, or if the server does not limit
   * concurrent streams. The result does not change when the call ends.
   */
  public @Nullable EndpointConnection streamSource() {
    return streamSource;
  }

  /**
   * Requests a permit for an HTTP/2 stream on {@code connection}, and returns whether the attempt
   * may start. If it may not, the attempt stays in the queue for a permit.
   */
  boolean acquireStream(EndpointConnection connection) {
    streamSource = connection;
    boolean isAcquired = connection.permits().acquire(this);
    if (isOver()) { // the call has just ended, or an interceptor is repeating it
      connection.releaseStream(this);
      return true;
    }
    return isAcquired;
  }

  /**
   * Gives up the attempt's stream permit or its place in the queue for one, so that the attempt can
   * use another connection.
   */
  public void leaveStreamSource() {
    EndpointConnection source = streamSource;
    if (source != null) {
      streamSource = null;
      source.releaseStream(this);
    }
  }

  boolean isOver() {
    return call != null && call.isOver();
  }

  /** Releases the attempt's stream and permit when the call ends, even if it has never started. */
  void callEnded() {
    AttemptStream last = stream;
    if (last != null) {
      last.remove();
    }
    EndpointConnection source = streamSource;
    if (source != null) {
      source.releaseStream(this);
    }
  }

  /** Returns why the attempt was evicted from its member, or null if it has not been evicted. */
  public @Nullable Status evictionReason() {
    return evictionReason;
  }

  public PickRequest request() {
    return request;
  }

  /**
   * Returns whether the cluster seems to have lost the request, so that it will get no response.
   */
  public boolean isLost() {
    return write != null && write.isLost();
  }

  public @Nullable PendingWrite write() {
    return write;
  }

  public Kind kind() {
    return kind;
  }

  /**
   * Returns whether the attempt keeps waiting for its response after the client has disconnected
   * from an unresponsive member. That is the case if a retry is impossible or expensive.
   */
  boolean waitsForResponse() {
    return kind == Kind.WRITE
        || kind == Kind.LOGIN
        || kind == Kind.DOWNLOAD
        || (kind == Kind.READ && silenceTimeout != null && request.pinned() != null);
  }

  @Nullable Duration silenceTimeout() {
    return silenceTimeout;
  }

  /** Cancels the gRPC call and records the reason, so that the call can be retried elsewhere. */
  public void evict(Status why) {
    if (call != null) {
      evictionReason(why);
      call.cancel(FailureReason.of(why), null);
    }
  }

  /** Fails the call directly, without waiting for gRPC to close it. */
  void end(Status why) {
    evictionReason(why);
    if (call != null) {
      call.end(Status.CANCELLED.withDescription(FailureReason.of(why)));
    }
  }

  /**
   * Reports that gRPC has not closed the cancelled call, which means that its event loop has
   * terminated or is blocked.
   */
  void eventLoopEnded() {
    onEventLoopEnded.run();
  }

  private void evictionReason(Status why) {
    if (evictionReason == null) {
      evictionReason = why;
    }
  }
}
