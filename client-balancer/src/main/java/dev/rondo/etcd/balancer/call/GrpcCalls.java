package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.WriteSettings;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.observer.CallStart;
import dev.rondo.etcd.balancer.transport.MessageMemory;
import dev.rondo.etcd.balancer.transport.Pin;
import dev.rondo.etcd.wire.AlarmMember;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Calls}: starts unary calls and opens streams on one connection. Immutable.
 * Methods such as {@code with} and {@code at} return a modified copy.
 *
 * @param pinned the only endpoint or member that these calls may use, or null to allow any
 * @param avoided the members that streams avoid while another member is connected
 * @param tokens the source of authentication tokens, or null if these calls carry no token
 * @param isFollowUp whether calls that are already in flight may depend on these calls, for example
 *     on a login. The connection still accepts follow-up calls while it is closing.
 */
public record GrpcCalls(
    CallContext context,
    CallSettings settings,
    CompletionMode completionMode,
    @Nullable Pin pinned,
    Set<MemberKey> avoided,
    @Nullable TokenSource tokens,
    boolean isFollowUp)
    implements Calls {
  /** Determines on which thread futures complete. */
  enum CompletionMode {
    /** On the thread that receives the response, while the caller's thread waits for the future. */
    BLOCKING,
    /** On the application's executor. */
    ASYNC,
    /** On the connection's own threads, which also call the listeners. */
    BACKGROUND
  }

  /**
   * Makes gRPC queue every call until an endpoint is connected. A unary call waits until its
   * deadline, and a stream waits until its owner cancels it.
   */
  private static final CallOptions OPTIONS = CallOptions.DEFAULT.withWaitForReady();

  /**
   * Returns an instance for blocking calls that may go to any endpoint.
   *
   * @param tokens the source of authentication tokens, or null if the calls need no token
   */
  public static GrpcCalls of(
      CallContext context, CallSettings settings, @Nullable TokenSource tokens) {
    return new GrpcCalls(context, settings, CompletionMode.BLOCKING, null, Set.of(), tokens, false);
  }

  @Override
  public GrpcCalls with(CallSettings changed) {
    return new GrpcCalls(context, changed, completionMode, pinned, avoided, tokens, isFollowUp);
  }

  @Override
  public Calls async() {
    return with(CompletionMode.ASYNC);
  }

  @Override
  public Calls background() {
    return with(CompletionMode.BACKGROUND);
  }

  @Override
  public Runnable begin(String operation) {
    if (!context.inFlight().enter(isFollowUp)) {
      throw InFlightCalls.closed(operation);
    }
    return context.inFlight()::leave;
  }

  @Override
  public Calls followUp() {
    return new GrpcCalls(context, settings, CompletionMode.BLOCKING, pinned, avoided, tokens, true);
  }

  @Override
  public WriteSettings writeSettings() {
    return context.channel().settings().writes();
  }

  @Override
  public int affordableResponseBytes() {
    return Math.min(
        context.channel().settings().maxResponseBytes(), MessageMemory.maxResponseBytes() / 4);
  }

  @Override
  public boolean areReadTxnsSafe() {
    return context.channel().cluster().areReadTxnsSafe();
  }

  @Override
  public boolean areVersionsKnown() {
    return context.channel().areVersionsKnown();
  }

  @Override
  public boolean mayHaveInterceptors() {
    return !context.channel().settings().tuning().isEmpty();
  }

  @Override
  public Route route() {
    return context.channel().route();
  }

  @Override
  public boolean isAtLeastEtcd37() {
    return context.channel().cluster().isAtLeastEtcd37();
  }

  @Override
  public boolean hasCredentials() {
    return context.channel().hasCredentials();
  }

  @Override
  public Optional<Boolean> isAuthEnabled() {
    return Optional.ofNullable(currentToken()).map(token -> !token.isNone());
  }

  @Override
  public List<AlarmMember> knownAlarms() {
    return context.channel().cluster().alarms();
  }

  /** Returns the gRPC options that are common to all attempts of {@code rpc}. */
  CallOptions options(Rpc<?, ?> rpc) {
    return rpc.maxResponseBytes() < context.channel().settings().maxResponseBytes()
        ? MessageMemory.limitResponses(OPTIONS, rpc.maxResponseBytes())
        : OPTIONS;
  }

  private Calls with(CompletionMode other) {
    return new GrpcCalls(context, settings, other, pinned, avoided, tokens, isFollowUp);
  }

  @Override
  public Calls at(Endpoint endpoint) {
    return at(endpoint, 0);
  }

  @Override
  public Calls at(MemberKey member) {
    boolean isAnyMember =
        context.channel().statuses().stream()
            .anyMatch(
                status -> status.balancesRequests() && status.endpoint().equals(member.endpoint()));
    return isAnyMember ? this : at(member.endpoint(), member.memberId());
  }

  private Calls at(Endpoint endpoint, long memberId) {
    List<Endpoint> endpoints = context.channel().endpoints();
    if (!endpoints.contains(endpoint)) {
      throw new IllegalArgumentException(
          "endpoint must be one of " + endpoints + ", but was " + endpoint);
    }
    return at(new Pin(endpoint, memberId));
  }

  @Override
  public Calls at(MemberId member) {
    if (member.isNone()) {
      throw new IllegalArgumentException(
          "member must be a valid member ID, but was 0"
              + " (etcd's grpc-proxy lists members with ID 0; to address a member by its ID,"
              + " connect to the members directly)");
    }
    if (memberWithId(member.value()).isEmpty()) {
      context.channel().lookAgain();
    }
    return at(new Pin(null, member.value()));
  }

  @Override
  public CompletableFuture<MemberRoute> reach(
      MemberId member, MemberRoute.Preference preference, String operation) {
    return context.routes().reach(this, member, preference, operation);
  }

  private Calls at(Pin pin) {
    context.channel().prepareFor(pin);
    return new GrpcCalls(context, settings, completionMode, pin, avoided, tokens, isFollowUp);
  }

  @Override
  public Calls avoiding(Set<MemberKey> members) {
    return new GrpcCalls(
        context, settings, completionMode, pinned, Set.copyOf(members), tokens, isFollowUp);
  }

  @Override
  public Calls preferring(MemberKey member) {
    Set<MemberKey> others = new HashSet<>(context.channel().members());
    others.remove(member);
    return avoiding(others);
  }

  @Override
  public Optional<MemberKey> leader() {
    Token token = currentToken();
    return context.channel().leader().filter(member -> token == null || token.isKnownAt(member));
  }

  @Override
  public Optional<MemberKey> memberWithId(long memberId) {
    return context.channel().members().stream()
        .filter(member -> member.memberId() == memberId)
        .findFirst();
  }

  private @Nullable Token currentToken() {
    return tokens == null ? null : tokens.current();
  }

  @Override
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    // Avoid observe() here, because it would allocate a lambda for each call even without
    // observers.
    ObservedCall call = startObserved(rpc.operation());
    return call.isOpen()
        ? OperationFuture.observed(
            call, () -> with(settings.with(call::addTo)).send(rpc, request, result))
        : send(rpc, request, result);
  }

  private <Q, R, T> CompletableFuture<T> send(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    UnaryCall<Q, R, T> call = new UnaryCall<>(this, rpc, request, result);
    call.start();
    return call;
  }

  @Override
  public ObservedCall startObserved(String operation) {
    if (context.observers().isEmpty() || parent().isOpen()) {
      return ObservedCall.NONE;
    }
    boolean isBackground =
        settings.isBackground()
            || completionMode == CompletionMode.BACKGROUND
            || isFollowUp
            || settings.parent() != null;
    return context.observers().start(new CallStart(operation, isBackground));
  }

  @Override
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    GrpcStream<Q, R> stream = new GrpcStream<>(this, rpc, executor, listener);
    stream.start();
    return stream;
  }

  @Override
  public void reportUnhandledEnd(String kind, Code code, String warning) {
    if (!context.inFlight().isClosing()) { // during a close, the application expects things to end
      Calls.super.reportUnhandledEnd(kind, code, warning);
      context.events().accept(new ConnectionEvent.UnhandledEnd(kind, code));
    }
  }

  @Override
  public void reportUndecodable() {
    context.events().accept(new ConnectionEvent.UndecodableValue());
  }

  @Override
  public <S> S shared(Class<S> type, Supplier<S> make) {
    return type.cast(context.shared().computeIfAbsent(type, absent -> make.get()));
  }

  @Override
  public int maxTokenRenewals() {
    Token token = currentToken();
    int least = token != null && token.isYoung() ? TokenRejection.MAX_TOKEN_RENEWALS : 0;
    return tokens == null ? 0 : Math.max(tokens.maxRenewals(), least);
  }

  @Override
  public boolean hasAcceptedPassword() {
    return tokens != null && tokens.user().isPresent() && rejectedLogin().isEmpty();
  }

  @Override
  public RestoreDetector history() {
    return context.history();
  }

  @Override
  public DamageReports damage() {
    return context.damage();
  }

  @Override
  public Scheduler scheduler() {
    return context.scheduler();
  }

  @Override
  public Executor executor() {
    return completionMode == CompletionMode.BACKGROUND
        ? scheduler().callbacks()
        : settings.executor().map(context.executors()::guard).orElse(context.callbacks());
  }

  @Override
  public Executor completion() {
    return completionMode == CompletionMode.BLOCKING
        ? Runnable::run
        : parent().inContext(executor());
  }

  @Override
  public Optional<EtcdException> outage(String operation, Duration waited) {
    if (!context.reachability().isConnected()) {
      return Optional.of(unreachable(operation, " within " + DurationText.of(waited)));
    }
    return rejectedLogin().map(CallFailure.ofStream(this, operation, 0)::of);
  }

  /**
   * Returns the exception for a wait that failed because no endpoint is connected; see {@link
   * CallFailure#unreachable}.
   */
  public EtcdException unreachable(String operation, String within) {
    return CallFailure.ofStream(this, operation, 0).unreachable(within);
  }

  @Override
  public Optional<String> outageReason() {
    Reachability reachability = context.reachability();
    if (context.inFlight().isClosing()) {
      return Optional.of(InFlightCalls.CLOSED);
    }
    if (!reachability.isConnected()) {
      return Optional.of(reachability.unreachable(""));
    }
    if (reachability.isLeaderless()) {
      String reason = "the cluster has no leader: " + reachability.description();
      return Optional.of(Advice.addTo(reason, Code.NO_LEADER));
    }
    if (tokens != null && tokens.waitsForCredentials()) {
      return Optional.of(
          "still waiting for the credentials supplier or file. If a static initializer makes this"
              + " call, move the supplier to another class");
    }
    return rejectedLogin().map(AttemptFailure::detail);
  }

  @Override
  public boolean isLeaderless() {
    return context.reachability().isLeaderless();
  }

  /**
   * Returns why the latest login was rejected, if it was. A rejected password is not reported while
   * the cluster is unreachable or has no leader, because the client cannot tell whether etcd would
   * still reject it.
   */
  Optional<AttemptFailure> rejectedLogin() {
    boolean isOutage = context.reachability().isOutage() || isLeaderless();
    return Optional.ofNullable(tokens)
        .flatMap(TokenSource::refusal)
        .filter(refusal -> !isOutage || refusal.code() != Code.AUTH_FAILED)
        .map(AttemptFailure::loginFailure);
  }

  /**
   * Returns the connection's drop-in settings if these calls are made on behalf of another client
   * library, such as jetcd. Returns null otherwise.
   */
  @Nullable DropInSettings dropIn() {
    return settings.isDropIn() ? context.channel().settings().dropIn() : null;
  }

  /** Returns {@link DropInSettings#silenceTimeout}, or null if these are not drop-in calls. */
  @Nullable Duration silenceTimeout() {
    DropInSettings dropIn = dropIn();
    return dropIn == null ? null : dropIn.silenceTimeout();
  }

  long timeoutNanos() {
    return Timer.nanos(settings.timeout());
  }

  static Metadata headers(Rpc<?, ?> rpc, @Nullable Token token) {
    Metadata headers = rpc.headers();
    if (token != null) {
      token.addTo(headers);
    }
    return headers;
  }
}
