package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.call.InFlightCalls;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link Calls#reach}. It connects to the member's advertised URLs, and meanwhile
 * checks whether the client's own endpoints reach the member.
 *
 * <p>All state is confined to a serial executor on the connection's own threads.
 */
final class MemberRouteSearch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration LIST_INTERVAL = Duration.ofMillis(500);

  /** Limits the wait for a login, which never succeeds at a learner or without a quorum. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The shortest time after which the search gives up. A new client needs a moment to find the
   * members behind a load balancer, and a new member to publish its URLs.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

  private static final String ADVICE =
      ". Check that the member is running, or add an address of the member to the client's endpoints";

  private final GrpcConnection client;
  private final Calls calls;
  private final MemberId member;
  private final MemberRoute.Preference preference;
  private final Calls ownRoute;
  private final SharedDeadline deadline;
  private final long startedAt;
  private final Executor tasks;
  private final OperationFuture<MemberRoute> result;
  private List<Endpoint> advertised = List.of();
  private MemberConnections.@Nullable Shared separate;
  private @Nullable CompletableFuture<?> login; // the first call on the separate connection
  private @Nullable String obstacle; // why the advertised URLs cannot be used, once that is known
  private @Nullable Throwable cause;
  private @Nullable Runnable endOperation; // null once a route has taken it over

  MemberRouteSearch(
      GrpcConnection client,
      Calls calls,
      MemberId member,
      MemberRoute.Preference preference,
      String operation) {
    this.client = client;
    this.calls = calls.followUp().background();
    this.member = member;
    this.preference = preference;
    this.ownRoute = this.calls.at(member);
    this.deadline = new SharedDeadline(this.calls, operation);
    this.startedAt = calls.scheduler().nanoTime();
    this.tasks = new SerialExecutor(this.calls.executor());
    this.result =
        new OperationFuture<>(
            operation, WriteOutcome.NOT_APPLIED, calls.scheduler(), Runnable::run);
    try {
      this.endOperation = calls.begin(operation); // a graceful close waits for the route's calls
    } catch (EtcdException closed) {
      result.end(null, closed);
    }
  }

  CompletableFuture<MemberRoute> start() {
    run(this::poll);
    run(this::listMembers);
    return result;
  }

  private void run(Runnable task) {
    tasks.execute(
        () -> {
          try {
            if (!result.isDone()) {
              task.run();
            }
          } catch (RuntimeException | Error e) {
            result.end(null, e);
          }
          if (result.isDone()) {
            takeResources().run();
          }
        });
  }

  /** Returns the action that releases what this search holds, and forgets those things. */
  private Runnable takeResources() {
    MemberConnections.Shared connection = separate;
    Runnable end = endOperation;
    separate = null;
    endOperation = null;
    return () -> {
      if (connection != null) {
        calls.executor().execute(connection::release);
      }
      if (end != null) {
        end.run();
      }
    };
  }

  private void runAfter(Duration delay, Runnable task) {
    calls.scheduler().afterOrAtClose(delay, () -> run(task));
  }

  private void poll() {
    if (calls.scheduler().isClosed()) {
      throw InFlightCalls.closed(result.operation());
    }
    if (calls.memberWithId(member.value()).filter(this::isGoodEnough).isPresent()) {
      handOver(ownRoute);
    } else if (deadline.nanosLeft() <= 0 || isHopeless()) {
      throw unreachable();
    } else {
      logInOnceConnected();
      runAfter(POLL_INTERVAL, this::poll);
    }
  }

  private boolean isGoodEnough(MemberKey own) {
    return preference == MemberRoute.Preference.FIRST
        || advertised.contains(own.endpoint())
        || whyNotAdvertised().isPresent()
        || deadline.nanosLeft() <= 0;
  }

  /** Sends a first call, because the separate connection is of no use until it has logged in. */
  private void logInOnceConnected() {
    if (separate == null || login != null) {
      return;
    }
    Calls other = separate.connection.calls().with(calls.settings()).background();
    if (other.memberWithId(member.value()).isPresent()) {
      Calls pinned = other.at(member);
      login =
          result
              .step(
                  pinned
                      .within(LOGIN_TIMEOUT)
                      .call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), s -> s))
              .whenComplete((status, failure) -> run(() -> loginEnded(pinned, failure)));
    }
  }

  private void loginEnded(Calls pinned, @Nullable Throwable failure) {
    if (failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER) {
      cause = failure;
      obstacle = "a call to its advertised URL has failed (" + known.reason() + ")";
    } else {
      handOver(pinned); // the caller's own call reports any other failure
    }
  }

  private void handOver(Calls pinned) {
    MemberRoute route = new MemberRoute(pinned, takeResources());
    if (!result.complete(route)) {
      route.close();
    }
  }

  /**
   * Returns whether both ways to the member have failed. The client's own endpoints have not, as
   * long as one of them is disconnected or leads to several members: the member may be restarting.
   */
  private boolean isHopeless() {
    return calls.scheduler().since(startedAt).compareTo(GRACE_PERIOD) >= 0
        && whyNotAdvertised().isPresent()
        && client.endpoints().stream()
            .allMatch(
                own -> own.state() == EndpointStatus.State.CONNECTED && own.members().size() <= 1);
  }

  /** Returns why the advertised URLs do not work, or empty while that is not known yet. */
  private Optional<String> whyNotAdvertised() {
    if (separate == null || login != null) {
      return Optional.ofNullable(obstacle);
    }
    List<EndpointStatus> urls = separate.connection.endpoints();
    return !urls.isEmpty() && urls.stream().allMatch(url -> url.lastFailure().isPresent())
        ? Optional.of(
            urls.stream()
                .map(url -> url.endpoint() + ": " + url.lastFailure().orElseThrow())
                .collect(Collectors.joining("; ", "its advertised URL does not work (", ")")))
        : Optional.empty();
  }

  private void listMembers() {
    var unused =
        result
            .step(
                deadline
                    .calls()
                    .call(
                        Rpcs.Cluster.LOCAL_LIST,
                        MemberListRequest.getDefaultInstance(),
                        Function.identity()))
            .whenComplete((list, failure) -> run(() -> listed(list, failure)));
  }

  private void listed(@Nullable MemberListResponse list, @Nullable Throwable failure) {
    if (list == null) {
      listFailed(failure);
      return;
    }
    Optional<Member> listed =
        list.getMembersList().stream().filter(each -> each.getID() == member.value()).findAny();
    if (list.getMembersList().stream().allMatch(each -> each.getID() == 0)) {
      obstacle = "a proxy hides the member list";
    } else if (listed.isEmpty() || listed.get().getClientURLsCount() == 0) {
      obstacle = listed.isEmpty() ? "it is not in the member list" : "it has never started";
      runAfter(LIST_INTERVAL, this::listMembers);
    } else {
      obstacle = null;
      connect(listed.get().getClientURLsList(), list.getHeader().getClusterId());
    }
  }

  private void listFailed(@Nullable Throwable failure) {
    if (failure instanceof EtcdException known && client.isDisconnected()) {
      result.end(null, known); // it has the reason for each endpoint
    } else if (obstacle == null) {
      cause = failure;
      obstacle = calls.withReason("the member list cannot be read", failure);
    }
  }

  private void connect(List<String> urls, long clusterId) {
    List<String> problems = new ArrayList<>();
    advertised = client.advertisedUrls().endpoints(urls, problems::add);
    if (advertised.isEmpty()) {
      obstacle =
          problems.isEmpty()
              ? "it advertises %s, but the client uses only %s URLs that its mapping does not skip"
                  .formatted(
                      urls.stream().map(UrlText::quoted).toList(), client.advertisedUrls().scheme())
              : problems.get(0);
    } else if (calls.memberWithId(member.value()).filter(this::isGoodEnough).isEmpty()) {
      try {
        RequiredMember required = new RequiredMember(clusterId, member.value());
        separate = client.memberConnections().acquire(required, advertised);
      } catch (IllegalArgumentException e) { // the credentials would be sent in plaintext
        obstacle = e.getMessage();
      }
    }
  }

  private EtcdException unreachable() {
    String why = whyNotAdvertised().orElse("the timeout has expired");
    String detail =
        client.isDisconnected()
            ? calls.withReason("", null)
            : ": no endpoint is connected to it, and " + why + ADVICE;
    return EtcdException.of(
        Code.UNAVAILABLE,
        WriteOutcome.NOT_APPLIED,
        result.operation(),
        "could not reach member " + member + detail,
        cause);
  }
}
