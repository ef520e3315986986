package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.cluster.MembershipSteps.StepKind;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members in steps, each of which leaves a quorum of members that respond.
 *
 * <p>Each step follows from the current member list. So another call can continue after a crash,
 * and two concurrent calls do no harm.
 */
final class MembershipChange implements AutoCloseable {
  private static final String PROMOTE = "member promote";
  private static final String REMOVE = "member remove";
  static final String REPLACE = "member replace";

  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * How long a resumed replacement waits for the new server before it repeats {@link MemberAdded}.
   * The server may be starting already, and the listener would then start it twice.
   */
  private static final Duration START_WAIT = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final MembershipHistory history;
  private final MemberConnection connection;
  private final CorruptLeader corruptLeader;
  private final VoteCheck votes;
  private final Consumer<? super MembershipEvent> listener;
  private final MembershipSteps steps = new MembershipSteps(this::notify);
  private ClusterClient cluster;
  private @Nullable EtcdException listenerFailure;
  private String lastDelay = "";

  /**
   * Creates a change.
   *
   * @param calls the calls of {@code cluster}
   * @param connector opens another connection to the endpoints of the client
   */
  MembershipChange(
      ClusterClient cluster,
      Calls calls,
      Supplier<Connection> connector,
      Consumer<? super MembershipEvent> listener) {
    this.cluster = cluster;
    this.scheduler = calls.scheduler();
    this.history = MembershipHistory.of(calls);
    this.connection = new MemberConnection(connector, history);
    this.corruptLeader = new CorruptLeader(calls, new MemberConnection(connector, history));
    this.votes = new VoteCheck(connection, history);
    this.listener = listener;
  }

  Member promoteWhenInSync(MemberId id, Duration timeout) {
    return repeat(
        PROMOTE,
        timeout,
        () -> {
          List<Member> members = membersWith(id);
          Member member =
              find(members, id)
                  .orElseThrow(
                      () ->
                          new IllegalArgumentException(
                              "learner must be the ID of a cluster member, but was " + id));
          if (member.isLearner()) {
            promote(member, members);
            return Optional.empty();
          }
          votes.checkResult(PROMOTE, member, members);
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
    pause(PROMOTE);
    return members();
  }

  Member replace(MemberId old, URI peerUrl, Duration timeout) {
    URI listed = PeerUrlRules.asListed(peerUrl);
    long start = scheduler.nanoTime();
    Duration startWait = Durations.min(START_WAIT, timeout.dividedBy(2));
    return repeat(
        REPLACE,
        timeout,
        () -> replaceStep(old, listed, scheduler.since(start).compareTo(startWait) >= 0));
  }

  /**
   * Takes the next step. Returns the new member if there is none left.
   *
   * @param isStartOverdue whether a server that was started before this call should run by now
   */
  private Optional<Member> replaceStep(MemberId old, URI peerUrl, boolean isStartOverdue) {
    List<Member> members = members();
    Optional<Member> leaving = find(members, old);
    Member joining = find(members, peerUrl).orElse(null);
    if (joining != null && leaving.isPresent()) {
      checkIsNew(joining, leaving.get(), peerUrl, members);
    }
    if (joining == null || joining.isLearner()) {
      history.addReplacement(old, peerUrl);
    }
    if (joining == null) {
      leaving.ifPresent(member -> corruptLeader.deposeIfLeaving(member, members));
      add(peerUrl, leaving, members);
      return Optional.empty();
    }
    if (!joining.isStarted() && isStartOverdue && !steps.isReported(StepKind.ADD)) {
      if (joining.isLearner()) { // a voter must start even without a leader, to restore the quorum
        leaving.ifPresent(member -> corruptLeader.deposeIfLeaving(member, members));
      }
      steps.reportOnce(StepKind.ADD, new MemberAdded(joining, members));
    }
    if (joining.isLearner()) {
      promote(joining, members);
    } else if (leaving.isPresent()) {
      handOver(leaving.get(), joining, members);
    } else {
      votes.checkResult(REPLACE, joining, members);
      return Optional.of(joining);
    }
    return Optional.empty();
  }

  /**
   * Rejects the peer URL of a member that was in the cluster before the replacement.
   *
   * <p>The member list does not show whether a voter was promoted by an interrupted call. So the
   * number of voters decides: a removal lowers the fault tolerance only if that number is odd.
   */
  private void checkIsNew(Member joining, Member leaving, URI peerUrl, List<Member> members) {
    if (joining.equals(leaving)) {
      throw new IllegalArgumentException(
          "peerUrl must differ from the URL of the member to be replaced, but was "
              + peerUrl
              + ". To reuse the URL, for example after the loss of a disk, call remove first, and"
              + " then replace");
    }
    long voters = members.stream().filter(MembershipChange::isVoter).count();
    if (isVoter(joining) && voters % 2 == 1 && !history.hasReplacement(leaving.id(), peerUrl)) {
      throw new IllegalArgumentException(
          "peerUrl must be the URL of a new server, but "
              + peerUrl
              + " belongs to a voting member ("
              + Refusals.name(joining)
              + "), so the replacement would only shrink the cluster. If an interrupted"
              + " replacement has promoted that member, finish the replacement with remove(old)");
    }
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
          () -> addLearner(peerUrl, members),
          after -> find(after, peerUrl).map(added -> new MemberAdded(added, after)));
    } catch (EtcdException e) {
      if (e == listenerFailure || e.code() != Code.UNHEALTHY || leaving.isEmpty()) {
        throw e;
      }
      MemberStatuses statuses = connection.statuses(members);
      if (statuses.of(leaving.get()).isPresent()) {
        throw e;
      }
      requireQuorumWithout(leaving.get(), statuses);
      remove(leaving.get(), members);
    }
  }

  /** Returns the members after the change. etcd does not say which learner is in the way. */
  private List<Member> addLearner(URI peerUrl, List<Member> members) {
    try {
      return cluster.addLearner(peerUrl).members();
    } catch (EtcdException e) {
      String learners =
          members.stream()
              .filter(Member::isLearner)
              .map(learner -> Refusals.name(learner) + " (ID " + learner.id() + ")")
              .collect(Collectors.joining(", "));
      if (e.code() != Code.TOO_MANY_LEARNERS || learners.isEmpty()) {
        throw e;
      }
      String detail = "the cluster allows no further learner; first promote or remove " + learners;
      throw EtcdException.of(e.code(), e.outcome(), e.operation(), detail, e);
    }
  }

  /** Promotes a learner. The server refuses that until the learner has caught up. */
  private void promote(Member learner, List<Member> members) {
    MemberStatuses statuses = connection.statuses(members);
    MemberStatus own =
        statuses.of(learner).orElseThrow(() -> Refusals.unavailable(PROMOTE, learner));
    notify(
        new MembershipEvent.CatchingUp(learner, own.raftAppliedIndex(), statuses.committedIndex()));
    statuses.requireQuorum(PROMOTE, member -> isVoter(member) || member.equals(learner));
    steps.take(
        StepKind.PROMOTE,
        () -> {
          List<Member> after = cluster.promote(learner.id(), statuses.versions());
          history.addProvenVoter(learner.id());
          return after;
        },
        after ->
            find(after, learner.id())
                .filter(MembershipChange::isVoter)
                .map(voter -> new MembershipEvent.Promoted(learner)));
  }

  /**
   * Removes a member once its successor has proved that it votes. If the member is the leader, the
   * successor takes over first, so that the cluster need not wait for an election.
   */
  private void handOver(Member leaving, Member successor, List<Member> members) {
    MemberStatuses statuses = connection.statuses(members);
    requireQuorumWithout(leaving, statuses);
    boolean hasTakenOver = votes.require(REMOVE, successor, statuses);
    if (!hasTakenOver && statuses.of(leaving).filter(MemberStatus::isLeader).isPresent()) {
      MaintenanceClient.over(connection.including(members)).moveLeader(successor.id());
    }
    remove(leaving, members);
  }

  private static void requireQuorumWithout(Member leaving, MemberStatuses statuses) {
    statuses.requireQuorum(REMOVE, member -> isVoter(member) && !member.equals(leaving));
  }

  private void remove(Member leaving, List<Member> members) {
    // The client may have no other endpoint than the member that is removed.
    cluster = cluster.on(connection.including(members));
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
          Code.CANCELLED,
          WriteOutcome.UNKNOWN,
          operation,
          "the thread was interrupted between two steps of the membership change."
              + " Repeat the call to resume the change",
          e);
    }
  }

  @Override
  public void close() {
    corruptLeader.close();
    connection.close();
  }
}
