package dev.rondo.etcd.balancer.internal;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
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
 * Makes calls and opens streams over a connection, with the settings of one client. Immutable.
 *
 * <p>Each call has a deadline, is retried by the retry rules, and fails with an {@link
 * EtcdException}. Cancelling its future cancels the attempt in flight.
 */
public interface Calls {
  /** A connection, which has calls with the default settings. */
  interface Source {
    Calls calls();
  }

  /**
   * Returns blocking calls over {@code connection} with the default settings.
   *
   * @param connection a {@code Connection}; this package cannot depend on that type
   * @throws IllegalArgumentException if it does not come from Rondo's builder
   */
  static Calls over(Object connection) {
    if (requireNonNull(connection, "connection") instanceof Source source) {
      return source.calls();
    }
    throw new IllegalArgumentException(
        "connection must come from Connection.builder(), was a " + connection.getClass().getName());
  }

  /** Returns the settings of these calls. */
  CallSettings settings();

  /** Returns calls with other settings. */
  Calls with(CallSettings settings);

  /** Returns calls with this timeout, or with the shortest one if no time is left. */
  default Calls within(Duration left) {
    Duration shortest = Duration.ofMillis(1);
    return with(settings().with(call -> call.timeout(Durations.max(left, shortest))));
  }

  /**
   * Returns calls whose futures complete on the application's executor, so that callers can add any
   * callbacks. The futures of other calls complete on I/O threads, and may only be used with {@link
   * Blocking#await}.
   */
  Calls async();

  /**
   * Returns calls whose futures complete, and whose listeners are called, on the connection's own
   * threads. The client uses them for its own tasks, so that a busy executor of the application
   * delays only the application's callbacks.
   */
  Calls background();

  /**
   * Returns calls that go only to {@code endpoint}, and are not retried.
   *
   * @throws IllegalArgumentException if it is not an endpoint of the connection
   */
  Calls at(Endpoint endpoint);

  /**
   * As {@link #at(Endpoint)}, for one of the members behind an endpoint. A balancer of requests
   * chooses the member itself, so calls to it are retried as usual.
   */
  default Calls at(MemberKey member) {
    return at(member.endpoint());
  }

  /** Returns calls that go only to this member, behind any endpoint, and wait for it. */
  Calls at(MemberId member);

  /** Returns calls whose streams avoid {@code members} while another one is connected. */
  Calls avoiding(Set<MemberKey> members);

  /** As {@link #avoiding}, for all members but this one. */
  default Calls preferring(MemberKey member) {
    return this;
  }

  /** Returns the leader, if that is connected and the policy prefers it. */
  Optional<MemberKey> leader();

  /** Returns the connected member with this ID. */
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
   * Starts an operation that observers see as one call, whatever it sends with the calls that
   * {@code steps} is given. A single {@link #call} does not need this.
   */
  default <T extends @Nullable Object> CompletableFuture<T> observe(
      String operation, Function<Calls, CompletableFuture<T>> steps) {
    ObservedCall call = startObserved(operation);
    return call.isOpen()
        ? OperationFuture.observed(call, () -> steps.apply(stepsOf(call)))
        : steps.apply(this);
  }

  /** Like {@link #observe}, for an operation that runs on this thread. */
  default <T> T observeBlocking(String operation, Function<Calls, T> steps) {
    ObservedCall call = startObserved(operation);
    return call.endAfter(() -> steps.apply(stepsOf(call)));
  }

  /**
   * Notifies the observers of the start of a call. Returns {@link ObservedCall#NONE} if there are
   * none, or if these calls are the steps of another call.
   */
  default ObservedCall startObserved(String operation) {
    return ObservedCall.NONE;
  }

  /** Returns calls that observers see as steps of {@code call}; these calls if it is not open. */
  default Calls stepsOf(ObservedCall call) {
    return call.isOpen() ? with(settings().with(call::addTo)) : this;
  }

  /** Returns the call of which these calls are steps, or {@link ObservedCall#NONE}. */
  default ObservedCall parent() {
    return ObservedCall.of(settings());
  }

  /**
   * Opens a stream to the next endpoint, or to the one given to {@link #at(Endpoint)}. It does not
   * request messages yet. It has no deadline, and waits for a connected endpoint until it is
   * cancelled.
   *
   * @param executor calls the listener; must run its tasks one at a time and in order
   */
  <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener);

  /**
   * Returns the connection's only instance of {@code type}, and creates it with {@code make} if
   * necessary. If it is {@link AutoCloseable}, it is closed with the connection.
   */
  <S> S shared(Class<S> type, Supplier<S> make);

  /**
   * Returns how many times a call or stream may request a new token after a refusal; 0 if the
   * connection cannot get another one.
   */
  default int maxTokenRenewals() {
    return TokenRefusal.MAX_TOKEN_RENEWALS;
  }

  /**
   * Returns whether the tokens come from logins with a password that etcd has not refused. A
   * refused token is then no sign of wrong credentials: a restart is enough for that.
   */
  default boolean hasAcceptedPassword() {
    return false;
  }

  /**
   * Returns the size of a response that the connection accepts, and of which several fit into
   * memory.
   */
  default int affordableResponseBytes() {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns false if a member may crash when a transaction that only reads is cancelled, or if none
   * was reached yet.
   */
  default boolean areReadTxnsSafe() {
    return true;
  }

  /** Returns the alarms that the members have last reported to the balancer. */
  default List<AlarmMember> knownAlarms() {
    return List.of();
  }

  /** Returns the connection's settings for writes. */
  default WriteSettings writeSettings() {
    return WriteSettings.DEFAULT;
  }

  /**
   * Begins an operation of several calls, for which a graceful close waits as for one.
   *
   * @return to be run once, at the end of the operation
   * @throws EtcdException if the connection accepts no more calls
   */
  default Runnable begin(String operation) {
    return () -> {};
  }

  /**
   * Returns calls for the steps of an operation that has begun. They are accepted until the
   * connection is closed, and complete on I/O threads.
   */
  default Calls followUp() {
    return this;
  }

  /** Returns the detector that sees the responses of all calls over this connection. */
  RestoreDetector history();

  /** Reports that something has ended by itself, and that the application has no handler. */
  default void reportUnhandledEnd(String kind, Code code, String warning) {
    ConnectionLog.get().warn(warning);
  }

  /** Has a value counted that cannot be decoded. */
  default void reportUndecodable() {}

  /** Returns the connection's clock, timers, random numbers and threads. */
  Scheduler scheduler();

  /**
   * Returns the executor for listeners, whose tasks may block: by default, the application's
   * executor. It never rejects a task, and never runs one on the submitting thread.
   */
  Executor executor();

  /** Returns the executor on which futures complete; see {@link #async} and {@link #background}. */
  Executor completion();

  /**
   * Returns the exception for an {@code operation} that has waited for {@code waited} while no
   * endpoint could be reached, with the reason for each endpoint, or while logins were refused.
   * Returns empty if neither is the case.
   */
  default Optional<EtcdException> outage(String operation, Duration waited) {
    return Optional.empty();
  }

  /** See {@code Connection.outageReason}. */
  default Optional<String> outageReason() {
    return Optional.empty();
  }

  /** Returns whether members are connected, and all have lately said that they see no leader. */
  default boolean isLeaderless() {
    return false;
  }

  /** Returns the description of a timeout, followed by the outage or else the failure behind it. */
  default String withReason(String timeout, @Nullable Throwable lastFailure) {
    String last = lastFailure instanceof EtcdException known ? ": " + known.reason() : "";
    return timeout + outageReason().map(reason -> ": " + reason).orElse(last);
  }

  /**
   * Returns the exception for a wait that has timed out, {@linkplain #withReason with its reason}.
   */
  default EtcdException timedOut(
      String operation, WriteOutcome outcome, String timeout, @Nullable Throwable lastFailure) {
    String detail = withReason(timeout, lastFailure);
    return EtcdException.of(Code.DEADLINE_EXCEEDED, outcome, operation, detail, lastFailure);
  }

  /** Returns whether a caller that waits for a stream gains nothing by opening another one. */
  default boolean isFinal(EtcdException failure) {
    Code code = failure.code();
    return failure instanceof MisconfigurationException
        || code == Code.INCOMPATIBLE_LIBRARY
        || code == Code.AUTH_FAILED
        || (TokenRefusal.isTokenRefused(code) && maxTokenRenewals() == 0);
  }
}
