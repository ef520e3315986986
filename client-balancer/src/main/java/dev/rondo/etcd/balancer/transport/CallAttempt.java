package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a call. It travels in gRPC's call options, tells the picker which endpoints it may
 * use, and can be withdrawn or evicted. What happens on the wire is in its {@link AttemptStream}.
 * Safe for use by many threads.
 */
public final class CallAttempt {
  /** The behaviour of an attempt, which decides when it may be moved to another endpoint. */
  public enum Kind {
    /** Expects a response; may be moved if that takes long. */
    READ,
    /** Expects a response; has an unknown outcome if it is disconnected. */
    WRITE,
    /** Expects a response; is moved only from a member that stays silent or has no quorum. */
    LOGIN,
    /** Blocks its member, which responds to no other request meanwhile; is never evicted. */
    BLOCKING,
    /** Receives a response in many messages; completes on the endpoint where it began. */
    DOWNLOAD,
    /** Lives long, and may be quiet. */
    STREAM
  }

  /** How far the picker has come with the attempt. The last two are final. */
  private enum Pick {
    NEW,
    /** No endpoint could take it. */
    WAITING,
    PICKED,
    /** It stays in this process. */
    WITHDRAWN
  }

  private static final CallOptions.Key<CallAttempt> KEY =
      CallOptions.Key.create("dev.rondo.etcd.attempt");

  private final PickRequest request;
  private final Kind kind;
  private final @Nullable PendingWrite write;
  private final @Nullable Duration patience;
  private final AtomicReference<Pick> pick = new AtomicReference<>(Pick.NEW);
  private @Nullable GuardedCall<?, ?> call; // set before the attempt starts
  private Runnable onEventLoopEnded = () -> {}; // set with the call
  private int earlierEvictions; // set before the attempt starts
  private Set<Rpc.Trait> traits = Set.of(); // set before the attempt starts
  private @Nullable MonitoredStream monitoredStream; // set before the attempt starts
  private @Nullable Hedge hedge; // set before the attempt starts
  private @Nullable Token token; // set before the attempt starts
  private boolean isCopy; // set before the attempt starts
  private long knownTerm; // set before the attempt starts
  private volatile @Nullable EndpointConnection streamSource;
  private volatile @Nullable AttemptStream stream; // the last one; null until a transport has it
  private volatile @Nullable Status evictionReason;

  /**
   * Creates an attempt.
   *
   * @param request which endpoints may be used
   * @param kind the behaviour of the attempt
   * @param write says when the attempt counts as lost; null for never
   * @param patience how long it {@linkplain #waitsForResponse waits} at a silent member; null for
   *     as long as no other one responds
   */
  public CallAttempt(
      PickRequest request, Kind kind, @Nullable PendingWrite write, @Nullable Duration patience) {
    this.patience = patience;
    this.request = request;
    this.kind = kind;
    this.write = write;
  }

  /**
   * Sets the call to cancel when the attempt is evicted.
   *
   * @param onEventLoopEnded runs if gRPC does not end the cancelled call
   */
  void setCall(GuardedCall<?, ?> call, Runnable onEventLoopEnded) {
    this.call = call;
    this.onEventLoopEnded = onEventLoopEnded;
  }

  /**
   * Makes this an attempt at a unary call.
   *
   * @param earlierEvictions how often the balancer has taken the call away from a member
   * @param hedge null unless this is a read that is timed and may be copied, or its copy
   */
  public void setUnary(Rpc<?, ?> rpc, int earlierEvictions, @Nullable Hedge hedge, boolean isCopy) {
    this.traits = rpc.traits();
    this.earlierEvictions = earlierEvictions;
    this.hedge = hedge;
    this.isCopy = isCopy;
  }

  /** Each eviction earns the next attempt more time, because all members may be slow. */
  public int earlierEvictions() {
    return earlierEvictions;
  }

  public void setToken(@Nullable Token given) {
    token = given;
  }

  /** Returns the token that the attempt carries; null for none. */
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

  /** Returns whether a success shows that the member has applied all earlier changes. */
  boolean confirmsRevision() {
    return traits.contains(Rpc.Trait.CONFIRMED_REVISION);
  }

  /** Sets the owner of an attempt of the kind {@link Kind#STREAM}. */
  public void setMonitoredStream(MonitoredStream given) {
    monitoredStream = given;
  }

  /** Returns the owner of a long-lived stream; null for other attempts. */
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

  /** Returns whether a success shows that the member has a quorum. */
  boolean confirmsQuorum() {
    return isWrite()
        || (needsQuorum()
            && kind == Kind.READ
            && request.requiredMember() == RequiredMember.QUORUM);
  }

  /** Returns how to copy this attempt; null if that is not allowed, or if a copy has won. */
  public @Nullable Hedge hedge() {
    return isCopy || isSuperseded() ? null : hedge;
  }

  public boolean isCopy() {
    return isCopy;
  }

  /** Returns whether another request has answered this read, so that nobody waits for it. */
  public boolean isSuperseded() {
    return hedge != null && hedge.isOver();
  }

  /** Returns options that carry this attempt to the balancer. */
  public CallOptions addTo(CallOptions options) {
    return options.withOption(KEY, this);
  }

  public static @Nullable CallAttempt of(CallOptions options) {
    return options.getOption(KEY);
  }

  /** Records that no endpoint could take the attempt, and returns whether that was so before. */
  public boolean markWaiting() {
    return !pick.compareAndSet(Pick.NEW, Pick.WAITING);
  }

  /** Records that the attempt goes to a connection. Returns false if it was withdrawn before. */
  boolean markPicked() {
    return pick.updateAndGet(now -> now == Pick.WITHDRAWN ? now : Pick.PICKED) == Pick.PICKED;
  }

  /**
   * Keeps the attempt in this process if it still waits for a connection, and returns whether that
   * is so. Unlike a cancel, this takes effect at once.
   */
  public boolean withdraw() {
    return pick.updateAndGet(now -> now == Pick.PICKED ? now : Pick.WITHDRAWN) == Pick.WITHDRAWN;
  }

  /** Records the stream of this attempt. With gRPC's own retries, one follows another. */
  void started(AttemptStream started) {
    stream = started;
  }

  /** Returns the latest stream; null until a transport has the attempt. */
  public @Nullable AttemptStream stream() {
    return stream;
  }

  /** Returns the member that was used last; null if there was none. */
  public @Nullable MemberKey member() {
    AttemptStream last = stream;
    return last == null ? null : last.connection().member();
  }

  /** Returns the health of that member; null if there was none. */
  public @Nullable MemberHealth health() {
    AttemptStream last = stream;
    return last == null ? null : last.connection().health();
  }

  /** Handles the header of a response. */
  public void respondedBy(ResponseHeader header) {
    AttemptStream last = stream;
    if (last != null) {
      last.connection().respondedBy(header);
    }
  }

  /** Returns how far the attempt has come. That is final once its call is closed. */
  public AttemptStream.Progress progress() {
    AttemptStream last = stream;
    return last == null ? AttemptStream.Progress.NOT_STARTED : last.progress();
  }

  /**
   * Returns the connection on which the attempt has a permit for a stream, or waits for one; null
   * if there is none or its server has no limit. Does not change when the call ends.
   */
  public @Nullable EndpointConnection streamSource() {
    return streamSource;
  }

  /** Returns whether the attempt may start on this connection. If not, it waits for a stream. */
  boolean acquireStream(EndpointConnection connection) {
    streamSource = connection;
    boolean isAcquired = connection.permits().acquire(this);
    if (isOver()) { // meanwhile, or an interceptor makes the call again
      connection.releaseStream(this);
      return true;
    }
    return isAcquired;
  }

  /** Leaves the connection on which the attempt has or awaits a stream, to use another one. */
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

  /** Handles the end of the call, which may never have started. */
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

  /** Returns why the attempt was evicted from its endpoint; null if it was not. */
  public @Nullable Status evictionReason() {
    return evictionReason;
  }

  public PickRequest request() {
    return request;
  }

  /** Returns whether the attempt was evicted because the cluster seems to have lost it. */
  public boolean isLost() {
    return write != null && write.isLost();
  }

  public @Nullable PendingWrite write() {
    return write;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns whether the attempt outlasts a disconnect, because a retry is impossible or costly. */
  boolean waitsForResponse() {
    return kind == Kind.WRITE
        || kind == Kind.LOGIN
        || kind == Kind.DOWNLOAD
        || (kind == Kind.READ && patience != null && request.pinned() != null);
  }

  @Nullable Duration patience() {
    return patience;
  }

  /** Cancels the call, so that the caller can use another endpoint. */
  public void evict(Status why) {
    if (call != null) {
      evictionReason(why);
      call.cancel(FailureReason.of(why), null);
    }
  }

  /** Ends the call without gRPC. */
  void end(Status why) {
    evictionReason(why);
    if (call != null) {
      call.end(Status.CANCELLED.withDescription(FailureReason.of(why)));
    }
  }

  /** Reports that gRPC does not end the call, because its event loop has ended or is blocked. */
  void eventLoopEnded() {
    onEventLoopEnded.run();
  }

  private void evictionReason(Status why) {
    if (evictionReason == null) {
      evictionReason = why;
    }
  }
}
