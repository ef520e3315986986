package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.cluster.MembershipSteps.StepKind;
import dev.rondo.etcd.cluster.maintenance.AsyncMaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members in steps, each of which leaves a quorum of members that respond.
 *
 * <p>Each step follows from the current member list alone. So whoever comes after a crash can go
 * on, and two callers at once do no harm.
 */
final class MembershipChange implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** After this time without a response, a member counts as down. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private final Supplier<Connection> connector;
  private final Consumer<? super MembershipEvent> listener;
  private final MembershipSteps steps = new MembershipSteps(this::notify);
  private ClusterClient cluster;
  private @Nullable Connection everyone; // null until the first member list is known
  private @Nullable EtcdException listenerFailure;
  private String lastDelay = "";

  /**
   * Creates a change.
   *
   * @param connector opens another connection to the endpoints of the client
   */
  MembershipChange(
      ClusterClient cluster,
      Scheduler scheduler,
      Supplier<Connection> connector,
      Consumer<? super MembershipEvent> listener) {
    this.cluster = cluster;
    this.scheduler = scheduler;
    this.connector = connector;
    this.listener = listener;
  }

  Member promoteWhenInSync(MemberId id, Duration timeout) {
    return repeat(
        "member promote",
        timeout,
        () -> {
          List<Member> members = membersWith(id);
          Member member =
              find(members, id)
                  .orElseThrow(
                      () ->
                          new IllegalArgumentException(
                              "learner must be a member of the cluster, was " + id));
          if (member.isLearner()) {
            promote(member, members);
            return Optional.empty();
          }
          return Optional.of(member);
        });
  }

  /**
   * Lists the members again if one is missing: etcd 3.4 may not list it yet if it was just added.
   */
  private List<Member> membersWith(MemberId id) {
    List<Member> members = members();
    if (find(members, id).isPresent()) {
      return members;
    }
    pause("member promote");
    return members();
  }

  Member replace(MemberId old, URI peerUrl, Duration timeout) {
    URI listed = PeerUrlRules.asListed(peerUrl);
    return repeat("member replace", timeout, () -> replaceStep(old, listed));
  }

  /** Takes the next step. Returns the new member if there is none left. */
  private Optional<Member> replaceStep(MemberId old, URI peerUrl) {
    List<Member> members = members();
    Optional<Member> leaving = find(members, old);
    Optional<Member> joining = find(members, peerUrl);
    if (leaving.isPresent() && leaving.equals(joining)) {
      throw new IllegalArgumentException(
          "peerUrl must be that of another server than the one to be replaced, was " + peerUrl);
    }
    if (joining.isEmpty()) {
      add(peerUrl, leaving, members);
    } else if (joining.get().isLearner()) {
      promote(joining.get(), members);
    } else if (leaving.isPresent()) {
      remove(leaving.get(), joining, members, statuses(members));
    } else {
      return joining;
    }
    return Optional.empty();
  }

  private List<Member> members() {
    List<Member> members = cluster.list();
    steps.confirm(members);
    return members;
  }

  private static Optional<Member> find(List<Member> members, URI peerUrl) {
    return members.stream().filter(member -> member.peerUrls().contains(peerUrl)).findAny();
  }

  private static Optional<Member> find(List<Member> members, MemberId id) {
    return members.stream().filter(member -> member.id().equals(id)).findAny();
  }

  /**
   * Adds a learner. Many versions of etcd add no member while a voter is down. If that is the one
   * to be replaced, it is removed first.
   */
  private void add(URI peerUrl, Optional<Member> leaving, List<Member> members) {
    try {
      steps.take(
          StepKind.ADD,
          () -> cluster.addLearner(peerUrl).members(),
          after -> find(after, peerUrl).map(added -> new MemberAdded(added, after)));
    } catch (EtcdException e) {
      if (e == listenerFailure || e.code() != Code.UNHEALTHY || leaving.isEmpty()) {
        throw e;
      }
      Map<MemberId, MemberStatus> statuses = statuses(members);
      if (statuses.containsKey(leaving.get().id())) {
        throw e;
      }
      remove(leaving.get(), Optional.empty(), members, statuses);
    }
  }

  /** Promotes a learner. The server refuses that until the learner has caught up. */
  private void promote(Member learner, List<Member> members) {
    Map<MemberId, MemberStatus> statuses = statuses(members);
    MemberStatus own = statuses.get(learner.id());
    if (own == null) {
      throw refusal(
          Code.LEARNER_NOT_READY,
          "member promote",
          name(learner) + (learner.isStarted() ? " does not respond" : " has not started"));
    }
    long committed =
        statuses.values().stream().mapToLong(MemberStatus::raftIndex).max().orElseThrow();
    notify(new MembershipEvent.CatchingUp(learner, own.raftAppliedIndex(), committed));
    requireQuorum(
        "member promote", members, member -> isVoter(member) || member.equals(learner), statuses);
    steps.take(
        StepKind.PROMOTE,
        () -> cluster.promote(learner.id()),
        after ->
            find(after, learner.id())
                .filter(MembershipChange::isVoter)
                .map(voter -> new MembershipEvent.Promoted(learner)));
  }

  /**
   * Removes a member. If it is the leader, {@code successor} takes over first, so that the cluster
   * need not wait for an election.
   */
  private void remove(
      Member leaving,
      Optional<Member> successor,
      List<Member> members,
      Map<MemberId, MemberStatus> statuses) {
    requireQuorum(
        "member remove", members, member -> isVoter(member) && !member.equals(leaving), statuses);
    MemberStatus own = statuses.get(leaving.id());
    if (own != null && own.isLeader() && successor.isPresent()) {
      MaintenanceClient.over(connectTo(members)).moveLeader(successor.get().id());
    }
    cluster = cluster.on(connectTo(members)); // the client may have no other endpoint than this one
    steps.take(
        StepKind.REMOVE,
        () -> cluster.remove(leaving.id()),
        after ->
            find(after, leaving.id()).isPresent()
                ? Optional.empty()
                : Optional.of(new MembershipEvent.Removed(leaving)));
  }

  private static boolean isVoter(Member member) {
    return !member.isLearner();
  }

  /** Fails if too few of the members that will vote after a change respond now. */
  private static void requireQuorum(
      String operation,
      List<Member> members,
      Predicate<Member> willVote,
      Map<MemberId, MemberStatus> statuses) {
    List<Member> voters = members.stream().filter(willVote).toList();
    List<Member> silent =
        voters.stream().filter(voter -> !statuses.containsKey(voter.id())).toList();
    int quorum = voters.size() / 2 + 1;
    if (voters.size() - silent.size() < quorum) {
      throw refusal(
          Code.UNHEALTHY,
          operation,
          "the cluster would lose its quorum, which is "
              + quorum
              + " of "
              + voters.size()
              + " members, because there is no response from "
              + silent.stream().map(MembershipChange::name).collect(Collectors.joining(", ")));
    }
  }

  private static EtcdException refusal(Code code, String operation, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }

  private static String name(Member member) {
    return member.isStarted() ? member.name() : "the member at " + member.peerUrls().get(0);
  }

  /** Returns the status of each member that responds, at any endpoint that is known for it. */
  private Map<MemberId, MemberStatus> statuses(List<Member> members) {
    Connection all = connectTo(members);
    AsyncMaintenanceClient maintenance =
        MaintenanceClient.over(all)
            // This thread may be the only one of the application's executor.
            .with(call -> call.timeout(RESPONSE_TIMEOUT).executor(Runnable::run))
            .async();
    List<CompletableFuture<Optional<MemberStatus>>> responses =
        all.endpoints().stream()
            .map(each -> maintenance.status(each.endpoint()))
            .map(call -> call.handle((status, failure) -> Optional.ofNullable(status)))
            .toList();
    Map<MemberId, MemberStatus> statuses = new HashMap<>();
    for (CompletableFuture<Optional<MemberStatus>> response : responses) {
      response.join().ifPresent(status -> statuses.put(status.header().memberId(), status));
    }
    return statuses;
  }

  /** Returns a connection to the endpoints of the client and those that the members advertise. */
  private Connection connectTo(List<Member> members) {
    if (everyone == null) {
      everyone = connector.get();
    }
    List<Endpoint> known = everyone.endpoints().stream().map(EndpointStatus::endpoint).toList();
    Stream<Endpoint> advertised =
        members.stream().map(Member::clientUrls).flatMap(List::stream).map(Endpoint::parse);
    everyone.replaceEndpoints(
        Stream.concat(known.stream(), advertised)
            .filter(endpoint -> endpoint.scheme() == known.get(0).scheme())
            .distinct()
            .map(Endpoint::toString)
            .toList());
    return everyone;
  }

  /** Repeats a step until it returns a result, or fails for a reason that will not pass. */
  private Member repeat(String operation, Duration timeout, Supplier<Optional<Member>> step) {
    long start = scheduler.nanoTime();
    while (true) {
      try {
        Optional<Member> result = step.get();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (EtcdException e) {
        if (e == listenerFailure
            || !mayPass(e)
            || scheduler.nanoTime() - start >= Timer.nanos(timeout)) {
          throw e;
        }
        report(e);
        pause(operation);
      }
    }
  }

  /** Returns whether another attempt, after another look at the member list, may succeed. */
  private static boolean mayPass(EtcdException failure) {
    return switch (failure.code().category()) {
      case RETRY_LATER -> true;
      case CONFLICT -> failure.code() != Code.TOO_MANY_LEARNERS; // else somebody was faster
      case CANCELLED -> false;
      default -> failure.outcome() == WriteOutcome.UNKNOWN;
    };
  }

  /** Notifies the listener, which may use etcd as well. Its exceptions end the change. */
  private void notify(MembershipEvent event) {
    try {
      listener.accept(event);
    } catch (EtcdException e) {
      listenerFailure = e;
      throw e;
    }
  }

  private void report(EtcdException delay) {
    if (!lastDelay.equals(delay.toString())) {
      lastDelay = delay.toString();
      notify(new MembershipEvent.Delayed(delay));
    }
  }

  private void pause(String operation) {
    try {
      scheduler.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EtcdException.of(
          Code.CANCELLED, WriteOutcome.UNKNOWN, operation, "interrupted between two steps", e);
    }
  }

  @Override
  public void close() {
    if (everyone != null) {
      everyone.close();
    }
  }
}
