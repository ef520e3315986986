package dev.rondo.etcd.balancer.internal;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.wire.AlarmMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls and opens streams over a connection. This is the interface through which the other
 * client modules reach etcd. An instance combines a connection with the settings of one client.
 * Instances are immutable: methods such as {@link #with} and {@link #async} return a modified copy.
 *
 * <p>Each call has a deadline, is retried as far as {@code RetryRules} allows, and reports failure
 * as an {@link EtcdException}. Cancelling a call's future cancels the attempt in flight.
 */
public interface Calls {
  /** Implemented by the connection, to provide its {@code Calls} with the default settings. */
  interface Source {
    Calls calls();
  }

  /** How requests currently reach etcd. */
  enum Route {
    /** No member is connected. */
    UNKNOWN,
    /** The client has not recognized an L7 proxy on any of its connections. */
    DIRECT,
    /** At least one connection leads through an L7 proxy, which may repeat requests. */
    PROXY
  }

  /**
   * Returns the {@code Calls} of {@code connection}, with the default settings. Its futures
   * complete on I/O threads, and are meant for {@link Blocking#await}.
   *
   * @param connection a {@code Connection}. The parameter is an {@code Object} because this package
   *     cannot depend on that type.
   * @throws IllegalArgumentException if {@code connection} was not created by Rondo's builder
   */
  static Calls over(Object connection) {
    if (requireNonNull(connection, "connection") instanceof Source source) {
      return source.calls();
    }
    throw new IllegalArgumentException(
        "connection must come from Connection.builder(), but was a "
            + connection.getClass().getName());
  }

  /** Returns the settings that this instance applies to each call. */
  CallSettings settings();

  /** Returns a copy that uses the given settings. */
  Calls with(CallSettings settings);

  /**
   * Returns a copy whose timeout is {@code left}, but at least 1 ms, so that the timeout is valid
   * even if no time is left.
   */
  default Calls within(Duration left) {
    Duration shortest = Duration.ofMillis(1);
    return with(settings().with(call -> call.timeout(Durations.max(left, shortest))));
  }

  /**
   * Returns a copy whose futures complete on the application's executor, so that callers can safely
   * attach any callback. Without this method or {@link #background}, futures complete on I/O
   * threads, and may only be used with {@link Blocking#await}.
   */
  Calls async();

  /**
   * Returns a copy that completes futures and calls listeners on the connection's own threads. The
   * client uses this for its background work, so that a busy application executor delays only the
   * application's callbacks.
   */
  Calls background();

  /**
   * Returns a copy whose calls go only to {@code endpoint} and never fail over to another endpoint.
   * A failed call is retried, at the same endpoint, only if the attempt was given a connection and
   * the server has certainly not processed the request. If the attempt to connect to the endpoint
   * has failed, calls fail immediately.
   *
   * @throws IllegalArgumentException if {@code endpoint} is not one of the connection's endpoints
   */
  Calls at(Endpoint endpoint);

  /**
   * Like {@link #at(Endpoint)}, but selects one of the members behind an endpoint. If that endpoint
   * is an L7 (gRPC) load balancer, which chooses the member itself, this method has no effect, and
   * calls are routed and retried as usual.
   */
  default Calls at(MemberKey member) {
    return at(member.endpoint());
  }

  /**
   * Returns a copy whose calls go only to the member with this ID, whichever endpoint leads to it.
   * If the member is not connected, calls wait for it.
   */
  Calls at(MemberId member);

  /**
   * Finds a way to the member with this ID: through one of the connection's endpoints, or at a URL
   * that the member advertises. The future completes on a background thread, within the call
   * timeout. The caller must close the route.
   */
  default CompletableFuture<MemberRoute> reach(
      MemberId member, MemberRoute.Preference preference, String operation) {
    return CompletableFuture.completedFuture(new MemberRoute(background().at(member), () -> {}));
  }

  /**
   * Returns a copy whose streams avoid {@code members} as long as any other member is connected.
   */
  Calls avoiding(Set<MemberKey> members);

  /**
   * Returns a copy whose streams prefer {@code member}, by {@linkplain #avoiding avoiding} all
   * other members.
   */
  default Calls preferring(MemberKey member) {
    return this;
  }

  /**
   * Returns the etcd leader, if it is connected and the pick policy prefers it over other members
   * for writes. Otherwise returns empty. Also returns empty while the leader may not know the
   * current authentication token.
   */
  Optional<MemberKey> leader();

  /** Returns the connected member with this ID, or empty if there is none. */
  default Optional<MemberKey> memberWithId(long memberId) {
    return Optional.empty();
  }

  /**
   * Calls {@code rpc}.
   *
   * @param result converts the response to the caller's result; if it throws, the call fails with
   *     that exception
   */
  <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result);

  /**
   * Starts an operation that may consist of several calls, and reports it to the observers as a
   * single call. The function {@code steps} must send its requests through the {@code Calls} that
   * it is given. An operation that consists of a single {@link #call} does not need this method.
   */
  default <T extends @Nullable Object> CompletableFuture<T> observe(
      String operation, Function<Calls, CompletableFuture<T>> steps) {
    ObservedCall call = startObserved(operation);
    return call.isOpen()
        ? OperationFuture.observed(call, () -> steps.apply(stepsOf(call)))
        : steps.apply(this);
  }

  /** Like {@link #observe}, but for a blocking operation that runs on the calling thread. */
  default <T> T observeBlocking(String operation, Function<Calls, T> steps) {
    ObservedCall call = startObserved(operation);
    return call.endAfter(() -> steps.apply(stepsOf(call)));
  }

  /**
   * Notifies the observers that a call is starting. Returns {@link ObservedCall#NONE} if there are
   * no observers, or if this instance already sends the steps of another observed call.
   */
  default ObservedCall startObserved(String operation) {
    return ObservedCall.NONE;
  }

  /**
   * Returns a copy whose calls are reported to the observers as steps of {@code call}. Returns this
   * instance if {@code call} has no observers or has ended.
   */
  default Calls stepsOf(ObservedCall call) {
    return call.isOpen() ? with(settings().with(call::addTo)) : this;
  }

  /** Returns the observed call whose steps this instance sends, or {@link ObservedCall#NONE}. */
  default ObservedCall parent() {
    return ObservedCall.of(settings());
  }

  /**
   * Opens a stream to a member that the balancer picks, or to the endpoint given to {@link
   * #at(Endpoint)}. The stream delivers no messages until {@link RpcStream#request} is called. It
   * has no deadline: if no endpoint is connected, the stream waits for one until it is cancelled.
   *
   * @param executor calls the listener; must run its tasks one at a time and in order
   */
  <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener);

  /**
   * Returns the single instance of {@code type} that all clients of the connection share, and
   * creates it with {@code make} on first use. If the instance is {@link AutoCloseable}, it is
   * closed with the connection.
   */
  <S> S shared(Class<S> type, Supplier<S> make);

  /**
   * Returns how many times a call or stream may request a new authentication token after etcd has
   * rejected the token. Returns 0 if the connection has no way to get another token.
   */
  default int maxTokenRenewals() {
    return TokenRejection.MAX_TOKEN_RENEWALS;
  }

  /**
   * Returns whether the connection gets its tokens by logging in with a password, and etcd has not
   * rejected that password. In that case, a rejected token does not mean that the credentials are
   * wrong, because an etcd restart is enough to invalidate a token.
   */
  default boolean hasAcceptedPassword() {
    return false;
  }

  /**
   * Returns the largest response size, in bytes, that a caller should aim for. The connection
   * accepts responses of this size, and several of them fit into memory at the same time.
   */
  default int affordableResponseBytes() {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns whether it is safe to send read-only transactions. Returns false if a member has
   * reported an etcd version that such a transaction can crash (before 3.4.23, or 3.5.0 to 3.5.6).
   * Also returns false until the first member has been reached.
   */
  default boolean areReadTxnsSafe() {
    return true;
  }

  /**
   * Returns whether a member is connected, and {@link #areReadTxnsSafe} takes the versions of all
   * connected members into account.
   */
  default boolean areVersionsKnown() {
    return true;
  }

  /**
   * Returns whether the application has added gRPC interceptors, or has customized the channel and
   * so may have added some.
   */
  default boolean mayHaveInterceptors() {
    return false;
  }

  /** Returns how requests currently reach etcd. Sends no request. */
  default Route route() {
    return Route.DIRECT;
  }

  /** Returns whether all members, connected or not, are known to run etcd 3.7 or newer. */
  default boolean isAtLeastEtcd37() {
    return true;
  }

  /**
   * Returns whether the client has a password, a token or a client certificate, from which etcd may
   * derive a user with limited permissions.
   */
  default boolean hasCredentials() {
    return false;
  }

  /**
   * Returns whether authentication was enabled at the client's latest login. Empty if the client
   * has no current token, for example because it authenticates with a certificate.
   */
  default Optional<Boolean> isAuthEnabled() {
    return Optional.empty();
  }

  /**
   * Returns the alarms that the members have most recently reported to the connection. Sends no
   * request.
   */
  default List<AlarmMember> knownAlarms() {
    return List.of();
  }

  /** Returns the connection's settings for writes. */
  default WriteSettings writeSettings() {
    return WriteSettings.DEFAULT;
  }

  /**
   * Registers an operation that consists of several calls, so that a graceful close of the
   * connection waits for the whole operation, as it does for a single call.
   *
   * @return the action that the caller must run exactly once, when the operation has finished
   * @throws EtcdException if the connection accepts no more calls
   */
  default Runnable begin(String operation) {
    return () -> {};
  }

  /**
   * Returns a copy for the remaining steps of an operation that has already begun. The connection
   * still accepts these calls while it is closing, until it is fully closed. Their futures complete
   * on I/O threads.
   */
  default Calls followUp() {
    return this;
  }

  /** Returns the connection's restore detector, which sees the responses of all its calls. */
  RestoreDetector history();

  /** Returns what the connection knows about damaged data in its cluster. */
  DamageReports damage();

  /**
   * Reports that a watch, cache, lease, lock or campaign has ended without being closed, and that
   * the application has no handler for that. The connection logs {@code warning} and publishes a
   * connection event, unless the connection is itself being closed.
   *
   * @param kind what has ended, such as {@code "watch"}
   */
  default void reportUnhandledEnd(String kind, Code code, String warning) {
    ConnectionLog.get().warn(warning);
  }

  /** Reports that a codec could not decode a stored value, so that metrics can count it. */
  default void reportUndecodable() {}

  /** Returns the connection's clock, timers, random numbers and threads. */
  Scheduler scheduler();

  /**
   * Returns the executor on which listeners are called, which by default is the application's
   * executor. Its tasks may block. It never rejects a task, and never runs a task on the submitting
   * thread.
   */
  Executor executor();

  /** Returns the executor on which futures complete; see {@link #async} and {@link #background}. */
  Executor completion();

  /**
   * Returns the exception for an {@code operation} that has timed out after {@code waited}, if the
   * cause is one of the following. Otherwise returns empty.
   *
   * <ul>
   *   <li>No endpoint can be reached. The exception gives the reason for each endpoint.
   *   <li>etcd has rejected the client's login.
   * </ul>
   */
  default Optional<EtcdException> outage(String operation, Duration waited) {
    return Optional.empty();
  }

  /** Returns why calls cannot succeed at present, if known. See {@code Connection.outageReason}. */
  default Optional<String> outageReason() {
    return Optional.empty();
  }

  /**
   * Returns whether at least one member is connected, and all connected members have recently
   * reported that they have no leader.
   */
  default boolean isLeaderless() {
    return false;
  }

  /**
   * Returns the timeout message {@code timeout}, followed by its likely cause. The cause is the
   * {@linkplain #outageReason outage reason} if there is one, and otherwise the reason of {@code
   * lastFailure}, if that is an {@link EtcdException}.
   */
  default String withReason(String timeout, @Nullable Throwable lastFailure) {
    String last = lastFailure instanceof EtcdException known ? ": " + known.reason() : "";
    return timeout + outageReason().map(reason -> ": " + reason).orElse(last);
  }

  /**
   * Returns {@code timeout} with {@linkplain #withReason its likely cause}, or with {@code advice}
   * if no cause is known.
   */
  default String withReasonOr(String advice, String timeout, @Nullable Throwable lastFailure) {
    String detail = withReason(timeout, lastFailure);
    return detail.equals(timeout) ? timeout + ". " + advice : detail;
  }

  /**
   * Returns the exception for a wait that has timed out. Its message includes {@linkplain
   * #withReason the likely cause}, or general advice if no cause is known.
   */
  default EtcdException timedOut(
      String operation, WriteOutcome outcome, String timeout, @Nullable Throwable lastFailure) {
    String detail = withReasonOr(Advice.TIMEOUT, timeout, lastFailure);
    return EtcdException.of(Code.DEADLINE_EXCEEDED, outcome, operation, detail, lastFailure);
  }

  /**
   * Returns whether opening another stream cannot fix this stream failure, so that a caller that is
   * waiting for the stream should get the failure instead of a retry.
   */
  default boolean isFinal(EtcdException failure) {
    Code code = failure.code();
    return failure instanceof MisconfigurationException
        || code == Code.INCOMPATIBLE_LIBRARY
        || code == Code.AUTH_FAILED
        || (TokenRejection.isTokenRejected(code) && maxTokenRenewals() == 0);
  }
}
