package dev.rondo.etcd.balancer.call;

import com.google.protobuf.Message;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.balancer.internal.RestoreDetector.StorePosition;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a response that the client has a reason to doubt, before the caller gets it.
 *
 * <p>If the response has an older revision than the client has seen, a {@link DivergenceCheck} runs
 * first. After a restore, the response stands. If its member has diverged, a write fails with an
 * unknown outcome.
 *
 * <p>A linearizable read is repeated at other members if its member is a {@linkplain DamageReports
 * suspect}, or if there is a {@code CORRUPT} alarm. The caller gets the first of these:
 *
 * <ol>
 *   <li>without an alarm, any response from a member that is not a suspect;
 *   <li>a response on which two members agree. The client looks for one even if the alarm is for
 *       another member, because a damaged leader raises the alarm for an intact follower;
 *   <li>if the alarm is for another member, the only response from a member that is not a suspect;
 *   <li>a response from a member that no longer reports any alarm, because the connection learns
 *       only at its next poll that the alarm has been disarmed;
 *   <li>the error {@code CORRUPT}.
 * </ol>
 *
 * <p>The steps run one after the other, on any thread.
 */
final class ResponseCheck<Q, R> {
  /** How often the check looks for another member while an endpoint is making its first attempt. */
  private static final Duration CONNECT_POLL = Duration.ofMillis(50);

  private static final int MAX_CONNECT_POLLS = 20;
  private static final Duration MIN_MEMBER_TIMEOUT = Duration.ofSeconds(5);

  private final GrpcCalls calls;
  private final Rpc<Q, R> rpc;
  private final Q request;
  private final StorePosition begun;
  private final Deadline deadline;
  private final DamageReports damage;
  private final Map<Long, R> responses = new LinkedHashMap<>(); // by member ID
  private final CompletableFuture<Outcome<R>> outcome = new CompletableFuture<>();
  private int connectPolls;

  /** The response for the caller, or else the code and the reason of the failure. */
  private record Outcome<R>(@Nullable R response, Code code, String detail) {}

  ResponseCheck(GrpcCalls calls, Rpc<Q, R> rpc, Q request, StorePosition begun, Deadline deadline) {
    this.calls = calls;
    this.rpc = rpc;
    this.request = request;
    this.begun = begun;
    this.deadline = deadline;
    this.damage = calls.damage();
  }

  /** Returns whether there is a reason to doubt a response. This runs for every call. */
  static boolean isNeeded(
      GrpcCalls calls, Rpc<?, ?> rpc, StorePosition begun, ResponseHeader header) {
    return rpc.has(Rpc.Trait.CONFIRMED_REVISION)
        && (calls.history().isOlder(begun, header) || mayBeDamaged(calls, rpc, header));
  }

  /** A call that is pinned to one member asks for that member's data, whatever its state. */
  private static boolean mayBeDamaged(GrpcCalls calls, Rpc<?, ?> rpc, ResponseHeader header) {
    return (calls.damage().hasAlarm() || calls.damage().isSuspect(header.getMemberId()))
        && rpc.has(Rpc.Trait.RETURNS_DATA)
        && calls.pinned() == null;
  }

  /** Starts the check, which ends with a call of {@code accept} or {@code reject}. */
  void start(R response, Consumer<R> accept, BiConsumer<Code, String> reject) {
    calls
        .scheduler()
        .unlessDone(
            outcome,
            nanosLeft(),
            () -> fail(Code.DEADLINE_EXCEEDED, "the response could not be checked in time"));
    var unusedEnd =
        outcome.thenAccept(
            found -> {
              if (found.response() == null) {
                reject.accept(found.code(), found.detail());
              } else {
                accept.accept(found.response());
              }
            });
    if (isOlder(response)) {
      var check = new DivergenceCheck(calls.context(), begun, header(response));
      var unused = check.start().thenRun(() -> checkData(response));
    } else {
      checkData(response);
    }
  }

  private void checkData(R response) {
    ResponseHeader header = header(response);
    if (mayBeDamaged(calls, rpc, header)) {
      answered(response, new OtherMembers(calls.context(), header.getMemberId()));
    } else if (isOlder(response)
        && (rpc.kind() != Rpc.Idempotency.READ || rpc.has(Rpc.Trait.RETURNS_DATA))) {
      fail(
          Code.DATA_LOSS,
          "the response is from member "
              + MemberId.of(header.getMemberId())
              + ", whose data differs from another member's data. Compare the members' hashes, and"
              + " replace the member that differs from the majority");
    } else {
      succeed(response);
    }
  }

  private void answered(@Nullable R response, OtherMembers others) {
    if (response != null && !isOlder(response)) {
      long member = header(response).getMemberId();
      responses.remove(member);
      R same =
          responses.values().stream()
              .filter(each -> hasSameData(each, response))
              .findFirst()
              .orElse(null);
      if (same != null || (!damage.hasAlarm() && !damage.isSuspect(member))) {
        succeed(same != null && damage.isSuspect(member) ? same : response);
        return;
      }
      responses.put(member, response);
    }
    askNext(others);
  }

  private void askNext(OtherMembers others) {
    if (outcome.isDone()) {
      return;
    }
    List<R> unsuspected =
        responses.values().stream()
            .filter(each -> !damage.isSuspect(header(each).getMemberId()))
            .toList();
    boolean isSound = unsuspected.size() == 1 && !damage.hasClusterAlarm();
    Calls timed = calls.followUp().within(memberTimeout());
    Calls member =
        others
            .next(timed, id -> !damage.isSuspect(id))
            .or(() -> others.next(timed, id -> !isSound))
            .orElse(null);
    if (member != null) {
      var unused =
          member
              .call(rpc.unchecked(), request, Function.<R>identity())
              .whenComplete((response, failure) -> answered(response, others));
    } else if (isSound) {
      succeed(unsuspected.get(0));
    } else if (isStillConnecting() && ++connectPolls <= MAX_CONNECT_POLLS) {
      calls.scheduler().afterOrAtClose(CONNECT_POLL, () -> askNext(others));
    } else if (damage.hasAlarm() && !responses.isEmpty()) {
      checkWhetherDisarmed(timed);
    } else {
      failAsCorrupt();
    }
  }

  /**
   * Returns how long one member may take, so that a frozen member leaves time to ask the others.
   * The result grows with the time that the call has taken so far, because the read may be large.
   */
  private Duration memberTimeout() {
    long left = nanosLeft();
    Duration enough = MIN_MEMBER_TIMEOUT.plusNanos(calls.timeoutNanos() - left);
    return Durations.min(enough, Duration.ofNanos(left / 2));
  }

  /**
   * Asks for the status of a member that has answered the read. Any other member might report no
   * alarm only because it is lagging.
   */
  private void checkWhetherDisarmed(Calls timed) {
    Calls member =
        responses.keySet().stream()
            .flatMap(id -> calls.memberWithId(id).stream())
            .flatMap(key -> OtherMembers.pin(timed, key).stream())
            .findFirst()
            .orElse(timed);
    var unused =
        member
            .call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), Function.identity())
            .whenComplete((status, failure) -> statusReceived(status));
  }

  private void statusReceived(@Nullable StatusResponse status) {
    long member = status == null ? 0 : status.getHeader().getMemberId();
    R response = responses.get(member);
    if (status != null
        && response != null
        && !damage.hasDiverged(member)
        && StatusAlarms.membersWithCorruptAlarm(StatusAlarms.of(status.getErrorsList()))
            .isEmpty()) {
      succeed(response);
    } else {
      failAsCorrupt();
    }
  }

  private void failAsCorrupt() {
    fail(
        Code.CORRUPT,
        "the data may be damaged, and no second member has confirmed it (a serializable read"
            + " returns it unchecked)");
  }

  private boolean isStillConnecting() {
    return !calls.context().inFlight().isClosing()
        && calls.context().channel().statuses().stream()
            .anyMatch(
                each ->
                    each.state() == EndpointStatus.State.CONNECTING
                        && each.lastFailure().isEmpty());
  }

  /** The headers are left out, because they contain the member ID. */
  private static boolean hasSameData(Object one, Object other) {
    return withoutHeader((Message) one).equals(withoutHeader((Message) other));
  }

  private static Message withoutHeader(Message response) {
    return response.toBuilder()
        .clearField(response.getDescriptorForType().findFieldByName("header"))
        .build();
  }

  private boolean isOlder(R response) {
    return calls.history().isOlder(begun, header(response));
  }

  private ResponseHeader header(R response) {
    return rpc.header().apply(response);
  }

  private long nanosLeft() {
    return deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }

  private void succeed(R response) {
    outcome.complete(new Outcome<>(response, Code.UNKNOWN, ""));
  }

  private void fail(Code code, String detail) {
    outcome.complete(new Outcome<>(null, code, detail));
  }
}
