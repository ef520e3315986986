package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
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
 * Runs one call of {@link Calls#reach}. It opens a separate connection to the member's advertised
 * URLs, and then takes whichever connection reaches the member first: that one, or the client's
 * own.
 *
 * <p>All state is confined to a serial executor on the connection's own threads.
 */
final class MemberRouteSearch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration LIST_INTERVAL = Duration.ofMillis(500);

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
  private final Calls ownRoute;
  private final SharedDeadline deadline;
  private final long startedAt;
  private final Executor tasks;
  private final OperationFuture<MemberRoute> result;
  private @Nullable GrpcConnection separate;
  private @Nullable String obstacle; // why there is no separate connection, once that is known
  private @Nullable Throwable cause;

  MemberRouteSearch(GrpcConnection client, Calls calls, MemberId member, String operation) {
    this.client = client;
    this.calls = calls.background();
    this.member = member;
    this.ownRoute = this.calls.at(member);
    this.deadline = new SharedDeadline(this.calls, operation);
    this.startedAt = calls.scheduler().nanoTime();
    this.tasks = new SerialExecutor(this.calls.executor());
    this.result =
        new OperationFuture<>(
            operation, WriteOutcome.NOT_APPLIED, calls.scheduler(), Runnable::run);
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
          if (result.isDone() && separate != null) {
            separate.close();
            separate = null;
          }
        });
  }

  private void runAfter(Duration delay, Runnable task) {
    calls.scheduler().afterOrAtClose(delay, () -> run(task));
  }

  private void poll() {
    client.requireOpen(result.operation());
    if (calls.memberWithId(member.value()).isPresent()) {
      result.complete(new MemberRoute(ownRoute, () -> {}));
    } else if (separate != null && separate.calls().memberWithId(member.value()).isPresent()) {
      handOver(separate);
    } else if (deadline.nanosLeft() <= 0 || isHopeless()) {
      throw unreachable();
    } else {
      runAfter(POLL_INTERVAL, this::poll);
    }
  }

  private void handOver(GrpcConnection opened) {
    Calls pinned = opened.calls().with(calls.settings()).background().at(member);
    Runnable end = calls.begin(result.operation()); // a graceful close waits for the route's calls
    MemberRoute route =
        new MemberRoute(
            pinned,
            () -> {
              end.run();
              calls.executor().execute(opened::close);
            });
    separate = null;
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
    if (separate == null) {
      return Optional.ofNullable(obstacle);
    }
    List<EndpointStatus> urls = separate.endpoints();
    return urls.stream().allMatch(url -> url.lastFailure().isPresent())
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
    if (listed.isEmpty() || listed.get().getClientURLsCount() == 0) {
      obstacle = listed.isEmpty() ? "it is not in the member list" : "it has never started";
      runAfter(LIST_INTERVAL, this::listMembers);
    } else if (calls.memberWithId(member.value()).isEmpty()) {
      connect(listed.get().getClientURLsList(), list.getHeader().getClusterId());
    }
  }

  private void listFailed(@Nullable Throwable failure) {
    if (failure instanceof EtcdException known && calls.outageReason().isPresent()) {
      result.end(null, known); // the client has a problem with all members
    } else if (obstacle == null) {
      cause = failure;
      obstacle = calls.withReason("the member list cannot be read", failure);
    }
  }

  private void connect(List<String> urls, long clusterId) {
    List<String> problems = new ArrayList<>();
    List<Endpoint> usable = client.advertisedUrls().endpoints(urls, problems::add);
    if (usable.isEmpty()) {
      obstacle =
          problems.isEmpty()
              ? ("it advertises %s, but the client uses only %s URLs, and local URLs only if its own"
                      + " endpoints are local")
                  .formatted(
                      urls.stream().map(UrlText::quoted).toList(), client.advertisedUrls().scheme())
              : problems.get(0);
      return;
    }
    try {
      separate = client.connectOnlyTo(new RequiredMember(clusterId, member.value()), usable);
    } catch (IllegalArgumentException e) { // the credentials would be sent in plaintext
      obstacle = e.getMessage();
    }
  }

  private EtcdException unreachable() {
    String why = whyNotAdvertised().orElse("the timeout has expired");
    return EtcdException.of(
        Code.UNAVAILABLE,
        WriteOutcome.NOT_APPLIED,
        result.operation(),
        "could not reach member "
            + member
            + ": "
            + calls.outageReason().orElse("no endpoint is connected to it, and " + why + ADVICE),
        cause);
  }
}
