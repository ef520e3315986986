package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.BalancedRequests;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends all probes to the member of one connection, and records their results in its {@link
 * MemberHealth}. At most one probe of each kind is in flight, so callers may ask as often as they
 * like. Runs in gRPC's synchronization context.
 */
public final class MemberProber {
  /** Is notified of what probes reveal about the cluster. */
  public interface Listener {
    /** Called with each status, or with as much of it as the member reveals. */
    default void onReport(MemberReport report) {}

    /** Called when a probe that began at this time has confirmed a quorum. */
    default void onQuorum(long startNanos) {}

    /** Called with the Raft term in the response to such a probe. */
    default void onTerm(long term) {}

    /** Called when the member has refused such a probe. */
    default void onRefusal(Code code) {}

    /**
     * Called when a proxy has answered for the member, to a status request that began at this time.
     */
    default void onProxyError(Status status, long startNanos) {}
  }

  /** A request that etcd serves alone and for anybody, because it names no key. */
  private static final TxnRequest EMPTY_TXN = TxnRequest.getDefaultInstance();

  /**
   * Lets interceptors, proxies and the companion server tell a heartbeat from the application's
   * reads.
   */
  private static final Metadata.Key<String> HEARTBEAT =
      Metadata.Key.of("rondo-heartbeat", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration ROUND_TRIP_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration MIN_QUORUM_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration MAX_QUORUM_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration WITH_TOKEN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ROSTER_TIMEOUT = Duration.ofSeconds(10);

  private final EndpointConnection connection;
  private final MemberHealth health;
  private final ProbeSender sender;
  private final ProbeCredentials credentials;
  private final ContextTimers timers;
  private final Scheduler scheduler;
  private final TokenCheck tokenCheck;
  private final Budget faultProbes;
  private Duration quorumTimeout = MIN_QUORUM_TIMEOUT;
  private Listener listener = new Listener() {};
  private @Nullable MemberReport identity; // the latest report that needed a token to be whole
  private boolean isLearner;
  private boolean isStatusInFlight;
  private boolean isQuorumInFlight;
  private boolean isStatusWithTokenInFlight;
  private boolean rosterNeedsToken;
  private volatile boolean statusNeedsToken; // written on a thread of gRPC
  private volatile @Nullable Token lastStatusToken; // likewise; null unless that has succeeded

  /** Creates a prober without a listener. */
  public MemberProber(EndpointConnection connection, ProbeSender sender, ContextTimers timers) {
    this.connection = connection;
    this.health = connection.health();
    this.sender = sender;
    this.credentials = sender.credentials();
    this.timers = timers;
    this.scheduler = timers.scheduler();
    this.tokenCheck = new TokenCheck(connection, sender, timers);
    this.faultProbes = new Budget(BalancerLimits.PROBES, scheduler::nanoTime);
  }

  public void setListener(Listener given) {
    listener = given;
  }

  /** Sets whether the member is a learner, which cannot confirm a quorum. */
  public void setLearner(boolean given) {
    isLearner = given;
  }

  public boolean isLearner() {
    return isLearner;
  }

  /** Returns the highest revision in any response of the cluster. */
  public long latestRevision() {
    return sender.store().latest().revision();
  }

  /** Returns whether the member can be asked for a quorum. */
  public boolean canConfirmQuorum() {
    return connection.isReady() && !isLearner;
  }

  /**
   * Asks the member who it is. Every etcd responds, with or without a leader or a vote. But with
   * authentication enabled, newer versions reveal only their identity without a token.
   *
   * @param then receives the report, or null, and the status of the call
   */
  public void identify(Duration limit, BiConsumer<@Nullable MemberReport, Status> then) {
    BiConsumer<@Nullable MemberReport, Status> inContext =
        (report, status) -> inContext(() -> then.accept(report, status));
    Token token = statusToken();
    if (token == null && needsTokenForStatus()) {
      requestIdentity(limit, inContext);
      return;
    }
    requestStatus(
        token,
        limit,
        response -> {
          if (response.message() == null && response.isAuthRefusal()) {
            statusNeedsToken = true;
            requestIdentity(limit, inContext);
          } else {
            inContext.accept(report(response), response.status());
          }
        });
  }

  /** Returns whether a status request without the user's token would be in vain. */
  private boolean needsTokenForStatus() {
    return credentials.mayNameUnknownUser() || (statusNeedsToken && credentials.hasUser());
  }

  /** Returns the current token if it has got the last status, so that the member knows it. */
  private @Nullable Token statusToken() {
    Token current = credentials.tokenFor(connection.member());
    return current == lastStatusToken ? current : null;
  }

  /** Requests the status of the member. Any response of etcd shows that it is alive. */
  public void status() {
    if (isStatusInFlight || !connection.isOpen()) {
      return;
    }
    isStatusInFlight = true;
    long start = scheduler.nanoTime();
    identify(
        Duration.ofNanos(health.limits().loneDisconnect()),
        (report, status) -> {
          isStatusInFlight = false;
          if (report != null) {

            complete(report);
          } else if (FailureReason.isProxyError(status)) {
            listener.onProxyError(status, start);
          }
        });
  }

  /**
   * Asks the member for its leader. Where that needs a token, no other request is sent first,
   * unless the member was a learner and may have been promoted.
   */
  public void leader() {
    if (identity != null && !identity.isLearner() && needsTokenForStatus()) {
      complete(identity);
    } else {
      status();
    }
  }

  /**
   * Reports the whole status if the user's token gets it, and otherwise only {@code report}. A
   * member that lags behind responds only once it has received the token, so a timeout proves
   * nothing.
   */
  public void complete(MemberReport report) {
    if (report.hasLeaderInfo()) {
      listener.onReport(report);
    } else if (!isStatusWithTokenInFlight && !connection.isEnded()) {
      identity = report;
      isStatusWithTokenInFlight = true;
      requestStatusWithToken(
          whole ->
              inContext(
                  () -> {
                    isStatusWithTokenInFlight = false;
                    listener.onReport(whole == null ? report : whole);
                  }));
    }
  }

  /** Lets a probe with the new token start, although one with the old token is in flight. */
  public void tokenChanged() {
    isStatusWithTokenInFlight = false;
  }

  private void requestStatusWithToken(Consumer<@Nullable MemberReport> then) {
    Token token = credentials.tokenFor(connection.member());
    if (token == null) {
      then.accept(null);
      return;
    }
    Duration wait = token.timeToReach(connection.member());
    if (wait.isZero()) {
      requestStatus(token, WITH_TOKEN_TIMEOUT, response -> then.accept(report(response)));
    } else {
      scheduler.after(wait, () -> requestStatusWithToken(then));
    }
  }

  private void requestStatus(
      @Nullable Token token, Duration limit, Consumer<ProbeResponse<StatusResponse>> then) {
    send(
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        token,
        limit,
        response -> {
          lastStatusToken = response.message() == null ? null : token;
          then.accept(response);
        });
  }

  private static @Nullable MemberReport report(ProbeResponse<StatusResponse> response) {
    StatusResponse status = response.message();
    return status == null ? null : MemberReport.of(status);
  }

  /** Requests the IDs of the cluster and of the member, which the header of any response has. */
  private void requestIdentity(Duration limit, BiConsumer<@Nullable MemberReport, Status> then) {
    send(
        KVGrpc.getTxnMethod(),
        EMPTY_TXN,
        null,
        limit,
        response -> then.accept(identity(response), response.status()));
  }

  private static @Nullable MemberReport identity(ProbeResponse<TxnResponse> response) {
    TxnResponse txn = response.message();
    if (txn != null) {
      return MemberReport.of(txn.getHeader());
    }
    return response.code() == Code.NOT_SUPPORTED_FOR_LEARNER ? MemberReport.OF_LEARNER : null;
  }

  /**
   * Requests the member list, which needs no leader. Newer versions want a token for it.
   *
   * @param then is not called if the list may come later: after a login, or from another request
   */
  public void roster(Consumer<MemberRoster> then) {
    boolean needsToken = rosterNeedsToken || credentials.mayNameUnknownUser();
    Token token = needsToken ? credentials.tokenFor(connection.member()) : null;
    if (token != null || !needsToken) {
      send(
          ClusterGrpc.getMemberListMethod(),
          MemberListRequest.getDefaultInstance(),
          token,
          ROSTER_TIMEOUT,
          response -> inContext(() -> rosterEnded(response, needsToken, then)));
    }
  }

  private void rosterEnded(
      ProbeResponse<MemberListResponse> response, boolean hadToken, Consumer<MemberRoster> then) {
    MemberListResponse list = response.message();
    Code code = response.code();
    if (list != null) {
      then.accept(MemberRoster.of(list));
    } else if (response.isAuthRefusal() && !hadToken && credentials.hasUser()) {
      rosterNeedsToken = true;
      roster(then);
    } else if (code == Code.NOT_SUPPORTED_FOR_LEARNER
        || code == Code.UNIMPLEMENTED
        || (response.isAuthRefusal() && !(hadToken && TokenRefusal.isTokenRefused(code)))) {
      then.accept(MemberRoster.UNKNOWN);
    }
  }

  /**
   * Finds out whether a member that was just connected has forgotten the token, before a call does.
   *
   * @param isStatusPublic false if the request for its status will show that
   */
  public void introduceToken(boolean isStatusPublic) {
    Token token = credentials.tokenFor(connection.member());
    if (token == null || !token.isSimple()) {
      return;
    }
    token.connectedTo(connection.member());
    if (isStatusPublic && !token.isYoung() && !isLearner) {
      send(KVGrpc.getTxnMethod(), EMPTY_TXN, token, WITH_TOKEN_TIMEOUT, response -> {});
    }
  }

  /** Checks whether it is this token that makes requests wait. */
  public void token(Token token) {
    if (canConfirmQuorum() && !credentials.isDiscarded(token)) {
      tokenCheck.start(token);
    }
  }

  /** Checks whether the process of the member responds, although its status is late. */
  public void healthCheck() {
    health.signs().healthCheckStarted();
    if (health.balanced() != null) {
      return; // it would reach any member
    }
    send(
        HealthCheck.METHOD,
        HealthCheck.WHOLE_SERVER,
        null,
        Duration.ofNanos(health.limits().loneDisconnect()),
        response -> {
          if (response.message() != null) {
            boolean isServing = HealthCheck.SERVING.equals(response.message());
            inContext(() -> health.signs().healthAnswered(isServing));
          }
        });
  }

  /**
   * Checks whether the member has a leader with a quorum, with a linearizable read. etcd refuses a
   * user without permission only after it has contacted the leader, so that refusal confirms the
   * quorum as well. Others do not: a learner, or a member that is starting, sends them by itself.
   */
  public void quorum() {
    if (canConfirmQuorum() && tryStartQuorumProbe()) {
      readThroughQuorum(
          Rpcs.Kv.EMPTY_READ,
          Rpcs.Kv.GET.headers(),
          credentials.mayNameUnknownUser() ? credentials.tokenFor(connection.member()) : null);
    }
  }

  /**
   * As {@link #quorum}, but with the token and a key of the user, if there are any. Heartbeats go
   * on all day, so they should not show as failed requests in etcd's metrics.
   */
  public void heartbeat(@Nullable ReadableKey readable) {
    if (!canConfirmQuorum() || !tryStartQuorumProbe()) {
      return;
    }
    RangeRequest request =
        readable == null
            ? Rpcs.Kv.EMPTY_READ
            : Rpcs.Kv.EMPTY_READ.toBuilder().setKey(readable.key()).build();
    boolean needsRevision = readable != null && (readable.isProxied() || health.balanced() != null);
    if (credentials.mayNameUnknownUser() || needsRevision) {
      scheduler.execute(credentials::logInUnlessLoggedIn);
    }
    Metadata headers = Rpcs.Kv.GET.headers();
    headers.put(HEARTBEAT, "true");
    readThroughQuorum(request, headers, credentials.tokenKnownAt(connection.member()));
  }

  private void readThroughQuorum(RangeRequest request, Metadata headers, @Nullable Token token) {
    long start = scheduler.nanoTime();
    if (token == null && credentials.mayNameUnknownUser()) {
      health.latency(ReadPath.QUORUM).newProbe(start).ended(start, ProbeResult.REFUSED);
      isQuorumInFlight = false;
      health.confirmations().probeEnded(ProbeResult.REFUSED);
      return;
    }
    RestoreDetector.StorePosition begun = sender.store().latest();
    timed(
        ReadPath.QUORUM,
        KVGrpc.getRangeMethod(),
        request,
        headers,
        token,
        response -> {
          RangeResponse range = response.message();
          if (range != null) {
            sender.store().observe(begun, range.getHeader(), /* isOfQuorum= */ true);
          }
          inContext(() -> quorumEnded(start, response));
        });
  }

  /** The next probe gets twice the time that this one took, because etcd may only be slow. */
  private void quorumEnded(long start, ProbeResponse<RangeResponse> response) {
    quorumTimeout =
        Durations.clamp(response.took().multipliedBy(2), MIN_QUORUM_TIMEOUT, MAX_QUORUM_TIMEOUT);
    if (response.result() == ProbeResult.ANSWERED && !health.isBalancer()) {
      health.confirmations().probeTook(scheduler.nanoTime() - start);
    }
    isQuorumInFlight = false;
    health.confirmations().probeEnded(response.result());
    RangeResponse range = response.message();
    BalancedRequests balanced = health.balanced();
    if (balanced != null && response.isAuthRefusal()) {
      balanced.probeWasBlind(start);
    }
    if (range != null) {
      listener.onTerm(range.getHeader().getRaftTerm());
    }
    if (response.result() == ProbeResult.ANSWERED) {
      listener.onQuorum(start);
    } else {
      listener.onRefusal(response.code());
    }
  }

  /** Measures the round trip with a request that the member answers, or refuses, by itself. */
  public void roundTrip() {
    if (needsTokenForStatus()) {
      timed(
          ReadPath.LOCAL,
          KVGrpc.getTxnMethod(),
          EMPTY_TXN,
          Rpcs.Kv.TXN.headers(),
          null,
          response -> {});
    } else {
      timed(
          ReadPath.LOCAL,
          MaintenanceGrpc.getStatusMethod(),
          StatusRequest.getDefaultInstance(),
          new Metadata(),
          null,
          response -> {});
    }
  }

  /**
   * Sends up to two small requests, by chance. A balancer that goes round would otherwise give each
   * retry of its only client to the same member of three, if two probes come in between. Called on
   * any thread.
   */
  public void skipTurns() {
    for (int turns = scheduler.random().nextInt(3); turns > 0; turns--) {
      scheduler.execute(
          () ->
              sender.sendOnce(
                  connection,
                  KVGrpc.getTxnMethod(),
                  EMPTY_TXN,
                  new Metadata(),
                  null,
                  ROUND_TRIP_TIMEOUT,
                  response -> {}));
    }
  }

  /** Sends a probe, and records its time. */
  private <Q, R> void timed(
      ReadPath path,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      @Nullable Token token,
      Consumer<ProbeResponse<R>> then) {
    Duration limit = path == ReadPath.QUORUM ? quorumTimeout : ROUND_TRIP_TIMEOUT;
    TimedProbe probe = health.latency(path).newProbe(scheduler.nanoTime());
    scheduler.execute(
        () -> {
          probe.sent(scheduler.nanoTime());
          sender.send(
              connection,
              method,
              request,
              headers,
              token,
              limit,
              response -> {
                probe.ended(scheduler.nanoTime(), response.result());
                then.accept(response);
              });
        });
  }

  private <Q, R> void send(
      MethodDescriptor<Q, R> method,
      Q request,
      @Nullable Token token,
      Duration limit,
      Consumer<ProbeResponse<R>> then) {
    scheduler.execute(
        () -> sender.send(connection, method, request, new Metadata(), token, limit, then));
  }

  private void inContext(Runnable task) {
    timers.context().execute(task);
  }

  /**
   * As {@link #quorum}, for a late request at a balancer of requests, which may be late for long.
   */
  public void lookForFault() {
    if (!isQuorumInFlight && faultProbes.trySpend()) {
      quorum();
    }
  }

  private boolean tryStartQuorumProbe() {
    if (isQuorumInFlight) {
      return false;
    }
    isQuorumInFlight = true;
    health.confirmations().probeStarted();
    return true;
  }

  /** Has the member checked for silence unless data arrives, although no call waits there. */
  public void expectResponse() {
    health.signs().expectResponse();
  }

  /** Sends a probe along this path, and records its time. */
  public void measure(ReadPath path) {
    expectResponse();
    switch (path) {
      case LOCAL -> roundTrip();
      case QUORUM -> quorum();
    }
  }
}
