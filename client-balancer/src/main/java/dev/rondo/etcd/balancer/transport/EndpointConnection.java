package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection to an endpoint, with its gRPC subchannel, the attempts in flight on it, and
 * the {@link MemberHealth} of the member at the other end.
 *
 * <p>A connection goes through these stages:
 *
 * <ol>
 *   <li>It connects, and the client probes the server to identify the member.
 *   <li>After {@link #becomeReady}, it accepts attempts.
 *   <li>It <em>ends</em> with {@link #drain}, {@link #retire}, {@link #discard} or {@link
 *       #evictAll}, and accepts no more attempts. If the member is unresponsive, attempts that
 *       cannot be retried may keep waiting, and so may watches that could not resume elsewhere. The
 *       client can still probe the member on their behalf.
 *   <li>After {@link #close}, no more probes can be sent either. The socket is closed as soon as
 *       the last attempt has ended.
 * </ol>
 *
 * <p>Attempts are added and removed on any thread. The stage changes only in gRPC's synchronization
 * context.
 */
public final class EndpointConnection {
  /** Why a connection, a stream or a probe has ended after a response from another cluster. */
  public static final Status OTHER_CLUSTER =
      Status.UNAVAILABLE.withDescription(
          "a response on this connection came from a different cluster");

  private static final Status CHANNEL_ENDED =
      Status.UNAVAILABLE.withDescription(
          "the gRPC channel was shut down before the call completed");

  private static final Status NOT_THROUGH_PROXY =
      Status.CANCELLED.withDescription(
          "the write was not sent, because the client has just connected through a proxy that may"
              + " repeat it. Send the write again");

  /**
   * The number of responses that must come from the same member before the client assumes that the
   * connection does not lead to an L7 load balancer. If a load balancer chooses among three members
   * at random, six responses all come from the same member only once in 243 times.
   */
  private static final int RESPONSES_TO_RULE_OUT_L7 = 6;

  private final Subchannel subchannel;
  private final MemberHealth health;
  private final PickResult pick;
  private final AtomicInteger numbers = new AtomicInteger();
  // Keyed by sequence number, so that the iteration order does not depend on identity hash codes.
  private final Map<Integer, AttemptStream> numbered = new ConcurrentHashMap<>();
  private final Collection<AttemptStream> attempts = numbered.values();
  private final AbandonedReads abandoned = new AbandonedReads();
  private final NettyView netty;
  private final InboundTraffic inbound;
  private final Runnable onStreamFree;
  private volatile MemberKey member;
  private volatile Runnable onOtherMember = () -> {};
  private volatile Runnable onOtherCluster = () -> {};
  private final AtomicInteger responsesToRuleOutL7 = new AtomicInteger();
  private final AtomicInteger foreignResponsesInARow = new AtomicInteger();
  private final AtomicReference<@Nullable Token> suspectedToken = new AtomicReference<>();
  private volatile long firstMemberId; // from the first response that has one; 0 until then
  private volatile long firstClusterId; // from the first response that has one; 0 until then
  private volatile long term; // the highest Raft term in any response
  private volatile StreamPermits permits = new StreamPermits(Integer.MAX_VALUE);
  private volatile @Nullable Status end; // why the connection has ended; null until then
  private volatile boolean isOpen = true; // until the subchannel is shut down
  private volatile boolean closesSocket; // once no attempt is left
  private volatile boolean hasGoneAway;
  private volatile boolean isThroughProxy;
  private volatile long usedAt; // see wasUsedSince
  private boolean isUnresponsive; // if true, ending also evicts calls, not only streams
  private boolean mayKeepWatches; // although the connection has ended
  private boolean isReady;
  private boolean wasReady;

  /**
   * Creates a connection that does not accept attempts yet.
   *
   * @param netty the view of Netty's objects, which is filled in when the subchannel connects
   * @param onStreamFree runs on any thread when attempts that were waiting for an HTTP/2 stream may
   *     start
   */
  public EndpointConnection(
      Endpoint endpoint,
      Subchannel subchannel,
      NettyView netty,
      MemberHealth health,
      Runnable onStreamFree) {
    this.member = MemberKey.unidentified(endpoint);
    this.subchannel = subchannel;
    this.netty = netty;
    this.inbound = new InboundTraffic(health);
    this.health = health;
    this.usedAt = health.clock().nanoTime() - Limits.IDLE;
    this.onStreamFree = onStreamFree;
    this.pick = PickResult.withSubchannel(subchannel, new AttemptTracerFactory());
  }

  public Endpoint endpoint() {
    return member.endpoint();
  }

  /**
   * Returns the member at the other end. The key has no member ID until the connection is ready, or
   * if the connection leads to an L7 load balancer.
   */
  public MemberKey member() {
    return member;
  }

  /**
   * Sets the callbacks for a response whose member ID or cluster ID differs from the first response
   * on this connection. They may run on any thread.
   *
   * @param mayBeL7LoadBalancer whether to {@linkplain #mayBeL7LoadBalancer suspect an L7 load
   *     balancer} until enough responses have come from the same member
   */
  public void observeResponders(
      boolean mayBeL7LoadBalancer, Runnable onOtherMember, Runnable onOtherCluster) {
    responsesToRuleOutL7.set(mayBeL7LoadBalancer ? RESPONSES_TO_RULE_OUT_L7 : 0);
    this.onOtherMember = onOtherMember;
    this.onOtherCluster = onOtherCluster;
  }

  /**
   * Returns whether the connection may lead to an L7 load balancer, because there have been too few
   * responses to show that all requests reach the same member.
   */
  public boolean mayBeL7LoadBalancer() {
    return responsesToRuleOutL7.get() > 0;
  }

  /**
   * Records the Raft term in a response header, and checks which member and cluster have sent the
   * response. A proxy may route requests on the same connection to different members, or even to a
   * different cluster.
   *
   * @return false if the response is from another cluster than the connection's first response. The
   *     caller must then discard the response
   */
  public boolean respondedBy(ResponseHeader header) {
    long clusterId = header.getClusterId();
    if (firstClusterId == 0) {
      firstClusterId = clusterId;
    } else if (clusterId != firstClusterId && clusterId != 0) {
      foreignResponsesInARow.incrementAndGet();
      onOtherCluster.run();
      return false;
    } else if (clusterId != 0 && foreignResponsesInARow.get() != 0) {
      foreignResponsesInARow.set(0);
    }
    if (header.getRaftTerm() > term) {
      term = header.getRaftTerm();
    }
    long memberId = header.getMemberId();
    if (memberId != 0 && mayBeL7LoadBalancer()) {
      responsesToRuleOutL7.decrementAndGet();
    }
    if (firstMemberId == 0) {
      firstMemberId = memberId;
    } else if (memberId != firstMemberId && memberId != 0 && !health.isL7LoadBalancer()) {
      onOtherMember.run();
    }
    return true;
  }

  /** Returns whether the last several responses have all come from another cluster. */
  public boolean leadsOnlyToOtherCluster() {
    return foreignResponsesInARow.get() >= RESPONSES_TO_RULE_OUT_L7;
  }

  /** Returns the highest Raft term in the response headers on this connection. */
  public long term() {
    return term;
  }

  /**
   * Resets the Raft term after etcd has been restored from a backup, which may have lowered the
   * term. Behind a proxy, a connection can survive the restore.
   */
  public void resetTerm(long restored) {
    term = restored;
  }

  /** Records that this connection leads to an L7 load balancer, and so to several members. */
  public void becomeL7LoadBalancer() {
    member = MemberKey.unidentified(endpoint());
    health.becomeL7LoadBalancer(/* isProxy= */ false);
  }

  void proxyRecognized() {
    isThroughProxy = true;
  }

  /**
   * Returns whether the response to a probe has revealed an L7 proxy. The first probe is answered
   * before the connection accepts any attempt.
   */
  public boolean isThroughProxy() {
    return isThroughProxy;
  }

  /**
   * Returns the pick result that sends {@code attempt} on this connection. If the server's limit on
   * concurrent streams has been reached, the result makes the attempt wait instead. gRPC must then
   * be made to pick again once {@code onStreamFree} has run. A withdrawn attempt is dropped.
   */
  public PickResult pick(CallAttempt attempt) {
    if (isThroughProxy && attempt.isDirectOnly()) {
      return PickResult.withDrop(NOT_THROUGH_PROXY);
    }
    if (abandoned.holdsBack(attempt) || (permits.areLimited() && !attempt.acquireStream(this))) {
      return PickResult.withNoResult();
    }
    return attempt.markPicked() ? pick : PickResult.withDrop(Status.CANCELLED);
  }

  /**
   * Returns the pick result for a call that has no {@link CallAttempt}, for example a call that an
   * interceptor has made.
   */
  public PickResult pick() {
    return pick;
  }

  /**
   * Returns whether a new attempt of the same kind as {@code attempt} would have to wait here,
   * because of the server's limit on concurrent streams or because of {@link AbandonedReads}.
   */
  public boolean isFullFor(CallAttempt attempt) {
    return permits.areTaken(attempt.kind()) || abandoned.holdsBack(attempt);
  }

  /** Returns how many concurrent HTTP/2 streams the server allows on this connection. */
  public int maxStreams() {
    return netty.maxStreams();
  }

  /** Returns this machine's IP address on this connection; empty for a Unix domain socket. */
  public Optional<InetAddress> localAddress() {
    return netty.localAddress();
  }

  /** Returns a check of whether this connection's event loop keeps up with its work. */
  public EventLoopPulse newPulse() {
    return new EventLoopPulse(netty);
  }

  InboundTraffic inbound() {
    return inbound;
  }

  StreamPermits permits() {
    return permits;
  }

  /** Releases an attempt's stream permit, or removes the attempt from the queue for a permit. */
  void releaseStream(CallAttempt attempt) {
    if (permits.release(attempt)) {
      onStreamFree.run();
    }
  }

  /** Returns the pick result for probes of this connection. */
  public PickResult pickForProbe() {
    Status why = end; // picking a closed subchannel would make gRPC reconnect
    return why == null || isOpen ? pick : PickResult.withDrop(why);
  }

  public MemberHealth health() {
    return health;
  }

  public void connect() {
    subchannel.requestConnection();
  }

  /** Returns the number of attempts in flight. */
  public int inFlight() {
    return attempts.size();
  }

  /**
   * Returns whether a call or a watch stream has started on this connection at or after {@code
   * nanoTime}. Probes and lease renewals do not count.
   */
  public boolean wasUsedSince(long nanoTime) {
    return usedAt - nanoTime >= 0;
  }

  public Iterable<AttemptStream> attempts() {
    return attempts;
  }

  /** Returns whether a long-lived stream is among the attempts. */
  public boolean hasStreams() {
    return has(attempt -> attempt.kind() == CallAttempt.Kind.STREAM);
  }

  /** Returns whether a watch stream is among the attempts. */
  public boolean hasWatches() {
    return has(AttemptStream::hasWatches);
  }

  /** Returns whether any attempt in flight meets the condition. */
  public boolean has(Predicate<AttemptStream> condition) {
    for (AttemptStream attempt : attempts) {
      if (condition.test(attempt)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a key that the watch heartbeat may read, or null if no stream on this connection has
   * provided one.
   */
  public @Nullable ReadableKey readableKey() {
    return attempts.stream()
        .map(attempt -> attempt.attempt().monitoredStream())
        .map(stream -> stream == null ? null : stream.readableKey())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns a snapshot of this connection and its attempts, from which the member is judged.
   *
   * @param stalledFor how long the event loop has been stalled; see {@link EventLoopPulse#poll}
   */
  public ConnectionState state(boolean isVoter, long stalledFor) {
    return new ConnectionState(
        member,
        isReady,
        isOpen,
        isVoter,
        health.isL7LoadBalancer(),
        isReceiving(),
        isSaturated(),
        stalledFor,
        attempts.stream().map(AttemptStream::report).toList());
  }

  /**
   * Returns whether the monitor must check this connection at the next tick regardless of the
   * member's verdict, because attempts may have to be evicted then.
   */
  public boolean needsTicks() {
    return isEnded()
        ? isOpen || inFlight() > 0
        : inbound.isReceivingFor(0) || has(AttemptStream::needsTicks);
  }

  /**
   * Handles an etcd election, in which the writes in flight may have been lost.
   *
   * @param hasLeader whether the new leader has already been elected. If so, the extra time for
   *     uploads is cancelled
   */
  public void leaderChanged(boolean hasLeader) {
    for (AttemptStream attempt : attempts) {
      PendingWrite write = attempt.attempt().write();
      if (write != null) {
        write.leaderChanged(hasLeader, health.clock());
      }
    }
    if (hasLeader) {
      attempts.forEach(AttemptStream::endAllowance);
      health.leaderElected();
      evictAttempts();
    }
  }

  /** Returns whether an attempt that began before {@code nanoTime} is still in flight. */
  public boolean hasAttemptFrom(long nanoTime) {
    return has(attempt -> nanoTime - attempt.startNanos() > 0);
  }

  /**
   * Records that a request with {@code token} has gone unanswered, so that the monitor checks
   * whether the token is the cause. Only a simple token (etcd's default kind) can make a request
   * hang, so other tokens are ignored. Called on any thread.
   */
  public void suspectToken(@Nullable Token token) {
    if (token != null && token.isSimple()) {
      suspectedToken.set(token);
      health.clock().start();
    }
  }

  /**
   * Returns and clears the last token that {@link #suspectToken} has recorded, or null if there is
   * none.
   */
  public @Nullable Token takeSuspectedToken() {
    return suspectedToken.getAndSet(null);
  }

  /** Returns whether a response has been arriving for so long that the network may be saturated. */
  public boolean isSaturated() {
    return isReceivingFor(Limits.SATURATING_TRANSFER_TIME);
  }

  /**
   * Returns whether a large request is being sent, or a {@linkplain #isReceiving large response is
   * arriving}.
   */
  public boolean isTransferring() {
    return isReceiving()
        || has(attempt -> attempt.isUnanswered() && attempt.waited() < 0 && attempt.age() > TICK);
  }

  /** Returns whether a large response is arriving, behind which other responses may be queued. */
  public boolean isReceiving() {
    return isReceivingFor(Limits.PROMPT);
  }

  /**
   * Returns whether the network is busy with responses, so that watch events may be queued behind
   * them. The result is also true in the short gaps within a burst of responses.
   */
  public boolean isNetworkBusy() {
    return inbound.hasBurst() || isReceivingFor(0);
  }

  /** Returns whether a response has been arriving for at least {@code time} nanoseconds. */
  private boolean isReceivingFor(long time) {
    return inbound.isReceivingFor(time) || has(attempt -> attempt.isReceivingFor(time));
  }

  /**
   * Returns whether the member can be expected to answer a probe: the connection is ready, and this
   * client's defragmentation request is not blocking the member.
   */
  public boolean isFree() {
    return isReady && !health.isDefragmenting();
  }

  /** Registers an attempt for which gRPC is creating a stream, and returns the stream's tracer. */
  public AttemptStream start(CallAttempt attempt) {
    AttemptStream stream = new AttemptStream(attempt, this, numbers.incrementAndGet());
    attempt.started(stream);
    numbered.put(stream.number(), stream);
    MonitoredStream monitored = attempt.monitoredStream();
    if (monitored == null || !monitored.isRenewal()) {
      usedAt = stream.startNanos();
    }
    if (attempt.kind() == CallAttempt.Kind.BLOCKING) {
      health.defragmentationStarted();
    }
    if (attempt.isOver()) {
      stream.remove();
    }
    health.clock().start();
    if (attempt.hedge() != null) {
      health.readStarted();
    }
    return stream;
  }

  boolean contains(AttemptStream stream) {
    return numbered.containsKey(stream.number());
  }

  void remove(AttemptStream stream) {
    CallAttempt attempt = stream.attempt();
    if (numbered.remove(stream.number()) != null && attempt.kind() == CallAttempt.Kind.BLOCKING) {
      health.defragmentationEnded();
    }
    if (permits.areLimited()) {
      releaseStream(attempt);
    }
    forgetAbandoned(stream);
    closeSocketIfIdle();
  }

  /** Records that the caller of a read on this connection has given up. */
  void abandoned(AttemptStream read) {
    abandoned.add(read);
    if (!contains(read) || read.isSentBatch()) {
      forgetAbandoned(read);
    }
  }

  void forgetAbandoned(AttemptStream stream) {
    if (abandoned.remove(stream)) {
      onStreamFree.run();
    }
  }

  /**
   * Closes the socket of a closed connection once its last attempt has ended. gRPC would keep the
   * socket open for another 5 s, and a member that is shutting down waits for its clients' sockets.
   */
  private void closeSocketIfIdle() {
    if (closesSocket && attempts.isEmpty()) {
      netty.closeSocket();
    }
  }

  /** Returns whether attempts may use this connection. */
  public boolean isReady() {
    return isReady;
  }

  /**
   * Starts accepting attempts, after the first probe has identified the member.
   *
   * @param memberId the member's ID, or 0 if the server does not report one
   * @param roundTrip how long the member took to respond to the probe
   */
  public void becomeReady(long memberId, Duration roundTrip) {
    member = new MemberKey(endpoint(), memberId);
    if (memberId == 0) {
      responsesToRuleOutL7.set(0); // without a member ID, responses cannot be compared
    }
    isReady = true;
    wasReady = true;
    permits = new StreamPermits(netty.maxStreams());
    netty.observeReads(inbound);
    health.liveness().identified(roundTrip.toNanos());
  }

  /**
   * Ends the connection: stops accepting attempts, and evicts long-lived streams. Other attempts in
   * flight are allowed to complete.
   */
  public void drain(Status why) {
    mayKeepWatches = false;
    end(why, false);
  }

  /** Records that the server has sent GOAWAY, which it does when it is shutting down. */
  public void goAwayReceived() {
    hasGoneAway = true;
  }

  /** Returns whether the server has sent GOAWAY. May be called on any thread. */
  public boolean hasGoneAway() {
    return hasGoneAway;
  }

  /**
   * Ends a connection that may still work. This is like {@link #drain}, except that the owners of
   * long-lived streams first get a short time to prepare their failover.
   */
  public void retire(Status why) {
    attempts.forEach(attempt -> attempt.planFailover(why));
    drain(why);
  }

  /**
   * Ends a connection that has never been offered to the picker, and closes its socket immediately.
   */
  public void discard(Status why) {
    drain(why);
    netty.closeSocket();
  }

  /**
   * Ends the connection to an unresponsive member: stops accepting attempts, and evicts the
   * attempts in flight. Attempts that {@linkplain CallAttempt#waitsForResponse are impossible or
   * expensive to retry} may keep waiting for a while, and so may {@linkplain
   * AttemptStream#evictUnlessStranded stranded watches}.
   *
   * <p>If this client's defragmentation request is blocking the member, only long-lived streams are
   * evicted, because calls will complete after the defragmentation.
   */
  public void evictAll(Status why) {
    mayKeepWatches = true;
    end(why, !health.isDefragmenting());
  }

  /** Returns whether the connection has ended, but stays open for the sake of a watch stream. */
  public boolean keepsWatches() {
    return has(this::isKeptWatch);
  }

  private boolean isKeptWatch(AttemptStream stream) {
    return mayKeepWatches
        && isOpen
        && stream.hasWatches()
        && stream.attempt().evictionReason() == null
        && !health.wants(WantedAction.GIVE_UP_WATCHES);
  }

  private void end(Status why, boolean isUnresponsive) {
    this.isReady = false;
    this.end = why;
    this.isUnresponsive = isUnresponsive;
    if (!has(this::isAwaiting) && !keepsWatches()) {
      close();
    }
    evictAttempts();
    if (inFlight() > 0) {
      health.clock().start();
    }
  }

  /**
   * Shuts the subchannel down, so that no more probes can be sent. The socket is closed once the
   * attempts in flight have ended.
   */
  public void close() {
    if (isOpen) {
      isOpen = false;
      subchannel.shutdown();
      closesSocket = wasReady; // etcd logs a warning for each handshake that is aborted
      closeSocketIfIdle();
    }
  }

  /**
   * Returns whether the member can still be probed. A connection that has ended stays open as long
   * as calls or watches keep waiting for its unresponsive member.
   */
  public boolean isOpen() {
    return isOpen;
  }

  /** Returns whether the connection was ended because the member did not respond. */
  public boolean isUnresponsive() {
    return isUnresponsive;
  }

  public boolean isEnded() {
    return end != null;
  }

  /**
   * If the connection has ended, evicts the attempts that are not allowed to complete on it, and
   * closes the connection once no attempt keeps waiting for an unresponsive member.
   *
   * <p>The monitor calls this method again at each tick. An attempt that was being handed to the
   * connection just as it ended may not have been registered or cancellable at the first call.
   */
  public void evictAttempts() {
    Status why = end;
    if (why == null) {
      return;
    }
    boolean isAwaited = false;
    for (AttemptStream attempt : attempts) {
      if (isAwaiting(attempt)) {
        isAwaited = true;
      } else if (isKeptWatch(attempt)) {
        isAwaited = true;
        attempt.evictUnlessStranded(why);
      } else if ((attempt.kind() == CallAttempt.Kind.STREAM && !attempt.isPreparingFailover())
          || (isUnresponsive && attempt.kind() != CallAttempt.Kind.BLOCKING)) {
        attempt.evict(why);
      }
    }
    if (!isAwaited) {
      close();
    }
  }

  /** Returns whether an attempt should keep waiting although the member is unresponsive. */
  private boolean isAwaiting(AttemptStream stream) {
    CallAttempt attempt = stream.attempt();
    if (!isUnresponsive || !attempt.waitsForResponse() || attempt.evictionReason() != null) {
      return false;
    }
    Duration silenceTimeout = attempt.silenceTimeout();
    if (silenceTimeout == null) {
      return !(attempt.isWrite() ? health.isBypassed() : health.wants(WantedAction.GIVE_UP_CALLS));
    }
    return !health.isSilentFor(silenceTimeout)
        || (attempt.kind() == CallAttempt.Kind.LOGIN && !health.wants(WantedAction.GIVE_UP_CALLS));
  }

  /** Fails all attempts directly, without waiting for gRPC to close them. */
  public void endCalls() {
    attempts.forEach(attempt -> attempt.end(CHANNEL_ENDED));
  }

  @Override
  public String toString() {
    return member.toString();
  }

  /** Creates the tracer for each HTTP/2 stream that gRPC opens on this connection. */
  private final class AttemptTracerFactory extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      CallAttempt attempt = CallAttempt.of(info.getCallOptions());
      if (attempt != null) {
        return start(attempt);
      }
      MemberProbe<?> probe = MemberProbe.of(info.getCallOptions());
      // neither an attempt nor a probe, for example if an interceptor has dropped the options
      return probe == null ? new ClientStreamTracer() {} : probe.tracer();
    }
  }
}
