package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One connection to an endpoint: its subchannel, and the attempts in flight on it.
 *
 * <p>Attempts are added and removed on any thread. The state of the connection changes in gRPC's
 * synchronization context only.
 */
public final class EndpointConnection {
  private static final Status CHANNEL_ENDED =
      Status.UNAVAILABLE.withDescription(
          "the gRPC channel was shut down before the call completed");

  /** So many responses through a balancer of three members are from the same once in 243 times. */
  private static final int RESPONSES_TO_TELL = 6;

  private final Subchannel subchannel;
  private final MemberHealth health;
  private final PickResult pick;
  private final AtomicInteger numbers = new AtomicInteger();
  // By number, so that their order does not depend on identity hash codes.
  private final Map<Integer, AttemptStream> numbered = new ConcurrentHashMap<>();
  private final Collection<AttemptStream> attempts = numbered.values();
  private final NettyView netty;
  private final InboundTraffic inbound;
  private final Runnable onStreamFree;
  private volatile MemberKey member;
  private volatile Runnable onOtherMember = () -> {};
  private volatile Runnable onOtherCluster = () -> {};
  private final AtomicInteger responsesToTell = new AtomicInteger();
  private final AtomicReference<@Nullable Token> doubtedToken = new AtomicReference<>();
  private volatile long firstMemberId; // in any response; 0 before one has named its member
  private volatile long firstClusterId; // likewise
  private volatile long term; // of Raft; the highest in any response
  private volatile StreamPermits permits = new StreamPermits(Integer.MAX_VALUE);
  private volatile @Nullable Status end; // why the connection has ended; null before
  private volatile boolean isOpen = true; // until the subchannel is shut down
  private boolean isUnresponsive; // whether the end evicts all attempts, not only streams
  private boolean isReady;

  /**
   * Creates a connection that is not ready.
   *
   * @param netty filled once the subchannel is connected
   * @param onStreamFree runs on any thread when attempts that have waited for a stream may start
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
    this.onStreamFree = onStreamFree;
    this.pick = PickResult.withSubchannel(subchannel, new AttemptTracerFactory());
  }

  public Endpoint endpoint() {
    return member.endpoint();
  }

  /** Returns who is at the other end. A balancer of requests counts as unidentified. */
  public MemberKey member() {
    return member;
  }

  /**
   * Sets what runs, on any thread, when a response is from another sender than the first.
   *
   * @param mayBeBalancer whether to {@linkplain #mayBeBalancer reckon with one} from the start
   */
  public void watchSenders(boolean mayBeBalancer, Runnable onOtherMember, Runnable onOtherCluster) {
    responsesToTell.set(mayBeBalancer ? RESPONSES_TO_TELL : 0);
    this.onOtherMember = onOtherMember;
    this.onOtherCluster = onOtherCluster;
  }

  /** Returns whether too few responses have come to tell that one member gets all requests. */
  public boolean mayBeBalancer() {
    return responsesToTell.get() > 0;
  }

  /** Checks who has sent a response, because a proxy may lead the connection elsewhere. */
  public void respondedBy(ResponseHeader header) {
    long clusterId = header.getClusterId();
    if (firstClusterId == 0) {
      firstClusterId = clusterId;
    } else if (clusterId != firstClusterId && clusterId != 0) {
      onOtherCluster.run();
      return;
    }
    if (header.getRaftTerm() > term) {
      term = header.getRaftTerm();
    }
    long memberId = header.getMemberId();
    if (memberId != 0 && mayBeBalancer()) {
      responsesToTell.decrementAndGet();
    }
    if (firstMemberId == 0) {
      firstMemberId = memberId;
    } else if (memberId != firstMemberId && memberId != 0 && !health.isBalancer()) {
      onOtherMember.run();
    }
  }

  /** Returns the highest Raft term in the headers of its responses. */
  public long term() {
    return term;
  }

  /** Forgets the terms from before a restore, through which a proxy has kept this connection. */
  public void resetTerm(long restored) {
    term = restored;
  }

  /** Records that the requests of this connection go to several members. */
  public void becomeBalancer() {
    member = MemberKey.unidentified(endpoint());
    health.becomeBalancer(/* isProxy= */ false);
  }

  /**
   * Returns the pick result for an attempt on this connection. The attempt waits if the server
   * allows no further stream, and gRPC has to pick for it again once {@code onStreamFree} has run.
   */
  public PickResult pick(CallAttempt attempt) {
    if (permits.areLimited() && !attempt.acquireStream(this)) {
      return PickResult.withNoResult();
    }
    return attempt.markPicked() ? pick : PickResult.withDrop(Status.CANCELLED);
  }

  /** Returns the pick result for calls of which only gRPC knows. */
  public PickResult pick() {
    return pick;
  }

  /** Returns whether a new attempt has to wait, because the server limits the streams. */
  public boolean isFullFor(CallAttempt attempt) {
    return permits.areTaken(attempt.kind());
  }

  /** Returns how many streams the server allows on this connection. */
  public int maxStreams() {
    return netty.maxStreams();
  }

  InboundTraffic inbound() {
    return inbound;
  }

  StreamPermits permits() {
    return permits;
  }

  /** Takes back the permit of an attempt for a stream, or its place in the queue for one. */
  void releaseStream(CallAttempt attempt) {
    if (permits.release(attempt)) {
      onStreamFree.run();
    }
  }

  /** Returns the pick result for probes of this connection. */
  public PickResult pickForProbe() {
    Status why = end; // once it is closed, a pick would make gRPC connect again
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

  /** Returns how many calls and streams have started on this connection, without its probes. */
  public int startedAttempts() {
    return numbers.get();
  }

  public Iterable<AttemptStream> attempts() {
    return attempts;
  }

  /** Returns whether a long-lived stream is among the attempts. */
  public boolean hasStreams() {
    return has(attempt -> attempt.kind() == CallAttempt.Kind.STREAM);
  }

  /** Returns whether a stream of watches is among the attempts. */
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

  /** Returns what a heartbeat may read; null if no stream has named anything. */
  public @Nullable ReadableKey readableKey() {
    return attempts.stream()
        .map(attempt -> attempt.attempt().monitoredStream())
        .map(stream -> stream == null ? null : stream.readableKey())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Reports what waits here. */
  public ConnectionState state(boolean isVoter, long stalledFor) {
    return new ConnectionState(
        member,
        isReady,
        isOpen,
        isVoter,
        health.isBalancer(),
        isReceiving(),
        isSaturated(),
        stalledFor,
        attempts.stream().map(AttemptStream::report).toList());
  }

  /** Returns whether attempts may have to be ended at the next tick, whatever the verdict. */
  public boolean needsTicks() {
    return isEnded()
        ? isOpen || inFlight() > 0
        : inbound.isReceivingFor(0) || has(AttemptStream::needsTicks);
  }

  /**
   * Records that the writes in flight may have been lost with the previous leader.
   *
   * @param hasLeader whether the next one is elected. That ends the time for uploads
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

  /** Returns whether an attempt is in flight that began before this time. */
  public boolean hasAttemptFrom(long nanoTime) {
    return has(attempt -> nanoTime - attempt.startNanos() > 0);
  }

  /** Records that a request with this token has got no response. Called on any thread. */
  public void doubt(@Nullable Token token) {
    if (token != null && token.isSimple()) {
      doubtedToken.set(token);
      health.clock().start();
    }
  }

  /** Returns the token that was last doubted, once; null if there is none. */
  public @Nullable Token takeDoubtedToken() {
    return doubtedToken.getAndSet(null);
  }

  /** Returns whether a message has been arriving for so long that it may saturate the network. */
  public boolean isSaturated() {
    return isReceivingFor(Limits.SATURATING_TRANSFER_TIME);
  }

  /** Returns whether a large message is being sent, or {@linkplain #isReceiving is arriving}. */
  public boolean isTransferring() {
    return isReceiving()
        || has(attempt -> attempt.isUnanswered() && attempt.waited() < 0 && attempt.age() > TICK);
  }

  /** Returns whether a large message is arriving, behind which others may have to wait. */
  public boolean isReceiving() {
    return isReceivingFor(Limits.PROMPT);
  }

  /** Returns whether events may be waiting behind responses, even just between two of those. */
  public boolean isLineBusy() {
    return inbound.hasBurst() || isReceivingFor(0);
  }

  /** Returns whether a message has been arriving for this long. */
  private boolean isReceivingFor(long time) {
    return inbound.isReceivingFor(time) || has(attempt -> attempt.isReceivingFor(time));
  }

  /** Returns whether the member would respond to a probe if it were alive. */
  public boolean isFree() {
    return isReady && !health.isDefragmenting();
  }

  /** Adds an attempt for which gRPC creates a stream. */
  public AttemptStream start(CallAttempt attempt) {
    AttemptStream stream = new AttemptStream(attempt, this, numbers.incrementAndGet());
    attempt.started(stream);
    numbered.put(stream.number(), stream);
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
  }

  /** Returns whether attempts may use this connection. */
  public boolean isReady() {
    return isReady;
  }

  /**
   * Accepts attempts from now on, because the member is identified.
   *
   * @param roundTrip how long the member took to respond to the probe
   */
  public void becomeReady(long memberId, Duration roundTrip) {
    member = new MemberKey(endpoint(), memberId);
    if (memberId == 0) {
      responsesToTell.set(0); // there is nothing to compare
    }
    isReady = true;
    permits = new StreamPermits(netty.maxStreams());
    netty.observeReads(inbound);
    health.signs().responded(roundTrip.toNanos());
  }

  /** Accepts no more attempts, and evicts streams. Other attempts may complete. */
  public void drain(Status why) {
    end(why, false);
  }

  /** As {@link #drain}, for a connection that may still work. Streams can prepare their move. */
  public void retire(Status why) {
    attempts.forEach(attempt -> attempt.planMove(why));
    drain(why);
  }

  /** Ends a connection that has never been offered to attempts, and frees its socket at once. */
  public void discard(Status why) {
    drain(why);
    netty.closeSocket();
  }

  /**
   * Accepts no more attempts, and evicts all; those that {@linkplain CallAttempt#waitsForResponse
   * wait for their response} may stay for a while. While a blocking request keeps the member from
   * responding, it evicts streams only: calls complete after that request.
   */
  public void evictAll(Status why) {
    end(why, !health.isDefragmenting());
  }

  private void end(Status why, boolean isUnresponsive) {
    this.isReady = false;
    this.end = why;
    this.isUnresponsive = isUnresponsive;
    if (attempts.stream().noneMatch(this::isAwaiting)) {
      close();
    }
    evictAttempts();
    if (inFlight() > 0) {
      health.clock().start();
    }
  }

  /** Allows no more probes. gRPC closes the socket once the attempts in flight have ended. */
  public void close() {
    if (isOpen) {
      isOpen = false;
      subchannel.shutdown();
    }
  }

  /** Returns whether the member can be probed. After the end that is so while attempts await it. */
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
   * Evicts the attempts that may not complete here. An attempt that was just being handed over when
   * the connection ended is not known yet or cannot be cancelled yet, so the monitor calls this
   * again at each tick.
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
      } else if ((attempt.kind() == CallAttempt.Kind.STREAM && !attempt.isPreparingMove())
          || (isUnresponsive && attempt.kind() != CallAttempt.Kind.BLOCKING)) {
        attempt.evict(why);
      }
    }
    if (!isAwaited) {
      close();
    }
  }

  /** Returns whether an attempt still waits for this member, although that is unresponsive. */
  private boolean isAwaiting(AttemptStream stream) {
    CallAttempt attempt = stream.attempt();
    if (!isUnresponsive || !attempt.waitsForResponse() || attempt.evictionReason() != null) {
      return false;
    }
    Duration patience = attempt.patience();
    if (patience == null) {
      return !(attempt.isWrite() ? health.isBypassed() : health.wants(WantedAction.GIVE_UP_CALLS));
    }
    return !health.isSilentFor(patience)
        || (attempt.kind() == CallAttempt.Kind.LOGIN && !health.wants(WantedAction.GIVE_UP_CALLS));
  }

  /** Ends all attempts without gRPC. */
  public void endCalls() {
    attempts.forEach(attempt -> attempt.end(CHANNEL_ENDED));
  }

  @Override
  public String toString() {
    return member.toString();
  }

  /** Gives each stream its tracer. */
  private final class AttemptTracerFactory extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      CallAttempt attempt = CallAttempt.of(info.getCallOptions());
      if (attempt != null) {
        return start(attempt);
      }
      MemberProbe<?> probe = MemberProbe.of(info.getCallOptions());
      // an interceptor may have dropped the call options
      return probe == null ? new ClientStreamTracer() {} : probe.tracer();
    }
  }
}
