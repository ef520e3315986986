package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.cluster.MembershipSteps.StepKind;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link ClusterClient#replace} or {@link ClusterClient#promoteWhenInSync} on the
 * calling thread. The change consists of steps (add, promote, remove), and a member is promoted or
 * removed only if enough voters respond to form a quorum afterwards.
 *
 * <p>The next step is always derived from the current member list, not from stored progress.
 * Another call can therefore resume the change after a crash, and two concurrent calls do no harm.
 */
final class MembershipChange implements AutoCloseable {
  private static final String PROMOTE = "member promote";
  private static final String REMOVE = "member remove";
  static final String REPLACE = "member replace";

  /** The delay before a step is retried, or before the member list is read again. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /**
   * How long a resumed replacement waits for the new server to start before it sends {@link
   * MemberAdded} to the listener again. The interrupted call may already have launched that server,
   * and without this wait the listener would launch it a second time.
   */
  private static final Duration START_WAIT = Duration.ofSeconds(5);

  private final Calls calls;
  private final Scheduler scheduler;
  private final MembershipHistory history;
  private final MemberConnection connection;
  private final CorruptLeaderCheck corruptLeader;
  private final VoteCheck votes;
  private final Consumer<? super MembershipEvent> listener;
  private final MembershipSteps steps = new MembershipSteps(this::notify);
  private ClusterClient cluster;
  private @Nullable EtcdException listenerFailure;
  private String lastDelay = "";

  /**
   * Creates a change.
   *
   * @param calls the {@code Calls} that {@code cluster} uses
   * @param connector opens a separate connection to the application's endpoints
   */
  MembershipChange(
      ClusterClient cluster,
      Calls calls,
      Supplier<Connection> connector,
      Consumer<? super MembershipEvent> listener) {
    this.cluster = cluster;
    this.calls = calls;
    this.scheduler = calls.scheduler();
    this.history = MembershipHistory.of(calls);
    this.connection = new MemberConnection(connector, history);
    this.corruptLeader = new CorruptLeaderCheck(calls, new MemberConnection(connector, history));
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
   * Lists the members. If the member {@code id} is missing, waits briefly and lists them once more,
   * because etcd 3.4 may not yet list a member that has just been added.
   */
  private List<Member> membersWith(MemberId id) {
    List<Member> members = members();
    if (find(members, id).isPresent()) {
      return members;
    }
    sleepBeforeRetry(PROMOTE);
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
   * Performs the next step of a replacement. Returns the new member if the replacement is complete,
   * and otherwise empty.
   *
   * @param isStartOverdue whether this call has waited long enough that a server launched by an
   *     earlier, interrupted call should have started by now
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
      leaving.ifPresent(member -> corruptLeader.moveLeadershipIfNeeded(member, members));
      add(peerUrl, leaving, members);
      return Optional.empty();
    }
    if (!joining.isStarted() && isStartOverdue && !steps.isReported(StepKind.ADD)) {
      // The corruption check needs a leader, so skip it if the new member is already a voter: the
      // cluster may have no quorum, and so no leader, until that member has started.
      if (joining.isLearner()) {
        leaving.ifPresent(member -> corruptLeader.moveLeadershipIfNeeded(member, members));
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
   * Throws an {@link IllegalArgumentException} if {@code peerUrl} seems to belong to a member that
   * was in the cluster before the replacement began, which means that the caller has passed the
   * wrong URL.
   *
   * <p>A voter that has this URL is either an original member, or the new member after an
   * interrupted call has promoted it. The member list does not show which. So unless an earlier
   * call over this connection began the replacement, the number of voters decides. With an odd
   * number, removing the old member would lower the fault tolerance, so the URL is rejected. With
   * an even number, the removal does not lower it, so the replacement continues.
   *
   * @param joining the member that has {@code peerUrl}
   */
  private void checkIsNew(Member joining, Member leaving, URI peerUrl, List<Member> members) {
    if (joining.equals(leaving)) {
      throw new IllegalArgumentException(
          "peerUrl must differ from the URL of the member to be replaced, but was "
              + peerUrl
              + ". To reuse the URL, for example after the loss of a disk, call remove first with"
              + " the old member's ID, and then call replace again with the same arguments");
    }
    long voters = members.stream().filter(MembershipChange::isVoter).count();
    if (isVoter(joining) && voters % 2 == 1 && !history.hasReplacement(leaving.id(), peerUrl)) {
      throw new IllegalArgumentException(
          "peerUrl must be the URL of a new server, but "
              + peerUrl
              + " belongs to a voting member ("
              + MembershipErrors.name(joining)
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
   * Adds the new member as a learner. Many etcd versions reject this with {@code UNHEALTHY} while a
   * voter is down. If that happens and the member being replaced does not respond, this method
   * removes that member instead, so that the next step can add the learner.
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
      MemberStatuses statuses = connection.statuses(members);
      if (statuses.of(leaving.get()).isPresent()) {
        throw e;
      }
      requireQuorumWithout(leaving.get(), statuses);
      remove(leaving.get(), members);
    }
  }

  /**
   * Tries to promote a learner, provided that it responds and the cluster would keep its quorum.
   * etcd rejects the promotion until the learner has caught up, and {@link #repeat} then tries
   * again.
   */
  private void promote(Member learner, List<Member> members) {
    MemberStatuses statuses = connection.statuses(members);
    MemberStatus own =
        statuses.of(learner).orElseThrow(() -> MembershipErrors.unavailable(PROMOTE, learner));
    notify(
        new MembershipEvent.CatchingUp(learner, own.raftAppliedIndex(), statuses.committedIndex()));
    statuses.requireQuorum(PROMOTE, member -> isVoter(member) || member.equals(learner));
    // With authentication, the promotion may have to go to the leader. Use the separate connection
    // that is already open, instead of letting each try open another.
    boolean lacksLeader =
        calls.hasCredentials() && calls.memberWithId(statuses.leader().value()).isEmpty();
    ClusterClient promoter = lacksLeader ? cluster.on(connection.including(members)) : cluster;
    steps.take(
        StepKind.PROMOTE,
        () -> {
          List<Member> after = promoter.promote(learner.id(), statuses.versions());
          history.addProvenVoter(learner.id());
          return after;
        },
        after ->
            find(after, learner.id())
                .filter(MembershipChange::isVoter)
                .map(MembershipEvent.Promoted::new));
  }

  /**
   * Removes the old member, {@code leaving}, after checking that the new member, {@code successor},
   * really votes. If the old member is the leader, this method first transfers the leadership to
   * the new member, so that the cluster does not have to wait for an election.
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
    // The member being removed may be the application's only endpoint. So send the removal and all
    // later calls over the separate connection, which also reaches the other members.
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

  /**
   * Calls {@code step} until it returns a result. A temporary failure is reported to the listener
   * and retried after a delay. Any other failure is rethrown, and so is a temporary failure once
   * {@code timeout} has passed.
   */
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
            || !isRetryable(e)
            || scheduler.nanoTime() - start >= Timer.nanos(timeout)) {
          throw e;
        }
        report(e);
        sleepBeforeRetry(operation);
      }
    }
  }

  /**
   * Returns whether {@code failure} may be temporary, so that it is worth reading the member list
   * again and retrying.
   */
  private static boolean isRetryable(EtcdException failure) {
    return switch (failure.code().category()) {
      case RETRY_LATER -> true;
      // Other conflicts mean that a concurrent call has already changed the member list.
      case CONFLICT ->
          failure.code() != Code.TOO_MANY_LEARNERS && failure.code() != Code.FAILED_PRECONDITION;
      case CANCELLED -> false;
      default -> failure.outcome() == WriteOutcome.UNKNOWN;
    };
  }

  /**
   * Passes an event to the listener. Any exception from the listener must abort the change. The
   * listener may call etcd itself, so an {@link EtcdException} that it throws is remembered, to
   * keep it from being mistaken for a failed step and retried.
   */
  private void notify(MembershipEvent event) {
    try {
      listener.accept(event);
    } catch (EtcdException e) {
      listenerFailure = e;
      throw e;
    }
  }

  /** Tells the listener why a step is delayed, unless the reason is the same as last time. */
  private void report(EtcdException delay) {
    if (!lastDelay.equals(delay.toString())) {
      lastDelay = delay.toString();
      notify(new MembershipEvent.Delayed(delay));
    }
  }

  private void sleepBeforeRetry(String operation) {
    try {
      scheduler.sleep(RETRY_DELAY);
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
