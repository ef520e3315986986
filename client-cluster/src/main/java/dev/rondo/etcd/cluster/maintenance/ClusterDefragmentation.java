package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.cluster.maintenance.Voters.Voter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link MaintenanceClient#defragmentCluster()} on a thread of its own, and is the
 * future for the result.
 *
 * <p>Each step follows from a new {@linkplain Voters#requireAllServing check of all voters},
 * because a member may fail, and the leader may change, while the previous step runs.
 */
final class ClusterDefragmentation extends OperationFuture<List<DefragmentedMember>> {
  static final String OPERATION = "defragment cluster";

  /** With fewer voters, the others are no quorum. */
  private static final int MIN_VOTERS = 3;

  /** Ends the call if something else keeps giving the leadership back to the last member. */
  private static final int MAX_LEADER_MOVES = 3;

  private final Calls calls;
  private final DefragmentOptions options;
  private final Voters voters;
  private final List<DefragmentedMember> finished = new ArrayList<>();
  private int leaderMoves;
  private @Nullable EtcdException listenerFailure;

  ClusterDefragmentation(Calls calls, DefragmentOptions options) {
    super(OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    this.calls = calls.background();
    this.options = options;
    this.voters = new Voters(this.calls, this);
  }

  CompletableFuture<List<DefragmentedMember>> start() {
    calls.scheduler().executeBlocking(this::run);
    return this;
  }

  private void run() {
    try (voters) {
      while (takeNextStep()) {
        // each step checks the cluster again
      }
      end(List.copyOf(finished), null);
    } catch (EtcdException e) {
      end(null, e == listenerFailure ? e : withProgress(e));
    } catch (Throwable e) {
      end(null, e);
    }
  }

  /** Returns false if all members are finished. */
  private boolean takeNextStep() {
    List<Voter> all = voters.requireAllServing();
    List<Voter> pending = all.stream().filter(voter -> !isFinished(voter.id())).toList();
    Optional<Voter> next = pending.stream().min(Comparator.comparing(Voter::isLeader));
    if (next.isEmpty()) {
      return false;
    }
    Voter voter = next.get();
    MemberStatus status = voter.status();
    if (status.dbSize() - status.dbSizeInUse() < options.minFreeBytes) {
      finish(voter, status.dbSize(), /* wasSkipped= */ true);
    } else if (all.size() < MIN_VOTERS) {
      throw failure(
          Code.FAILED_PRECONDITION,
          "a cluster with fewer than three voting members cannot spare one of them. To accept a"
              + " pause of the cluster, call defragmentMember(id)");
    } else if (voter.isLeader()) {
      moveLeadership(voter, all);
    } else {
      defragment(voter);
    }
    return all.stream().anyMatch(each -> !isFinished(each.id()));
  }

  private boolean isFinished(MemberId id) {
    return finished.stream().anyMatch(member -> member.id().equals(id));
  }

  private void moveLeadership(Voter leader, List<Voter> all) {
    if (++leaderMoves > MAX_LEADER_MOVES) {
      throw failure(
          Code.UNHEALTHY,
          leader.name() + " keeps becoming the leader. Find out what causes the leader changes");
    }
    Voter successor = all.stream().filter(voter -> !voter.isLeader()).findFirst().orElseThrow();
    // Not pinned to the leader, which may have changed since the check.
    voters.await(LeaderTransfer.start(calls, successor.id()));
    report(new DefragmentEvent.LeaderMoved(successor.id(), successor.name()));
  }

  private void defragment(Voter voter) {
    Calls patient = voter.calls().within(options.memberTimeout);
    SharedDeadline deadline = new SharedDeadline(patient, OPERATION);
    // The listener runs after the request, so that a slow listener cannot outdate the check.
    CompletableFuture<Void> request = step(AsyncMaintenanceClient.defragment(patient));
    report(new DefragmentEvent.Started(voter.id(), voter.name()));
    long sizeAfter;
    try {
      voters.await(request);
      sizeAfter = voters.awaitServing(voter, deadline).dbSize();
    } catch (EtcdException e) {
      String problem =
          deadline.nanosLeft() <= 0
              ? " did not finish within the memberTimeout of %s, and may still be defragmenting"
                  .formatted(DurationText.of(options.memberTimeout))
              : " failed during its defragmentation: " + e.reason();
      throw EtcdException.of(e.code(), e.outcome(), OPERATION, voter.name() + problem, e);
    }
    finish(voter, sizeAfter, /* wasSkipped= */ false);
  }

  private void finish(Voter voter, long sizeAfter, boolean wasSkipped) {
    var member =
        new DefragmentedMember(
            voter.id(), voter.name(), voter.status().dbSize(), sizeAfter, wasSkipped);
    finished.add(member);
    report(member);
  }

  private void report(DefragmentEvent event) {
    try {
      if (!isDone()) {
        options.listener.accept(event);
      }
    } catch (EtcdException e) {
      listenerFailure = e;
      throw e;
    }
  }

  private EtcdException withProgress(EtcdException failure) {
    String done =
        finished.stream()
            .filter(member -> !member.wasSkipped())
            .map(DefragmentedMember::name)
            .collect(Collectors.joining(", "));
    String detail =
        failure.reason() + ". Members that were defragmented: " + (done.isEmpty() ? "none" : done);
    return EtcdException.of(failure.code(), failure.outcome(), OPERATION, detail, failure);
  }

  private static EtcdException failure(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, OPERATION, detail, null);
  }

  /** The steps have deadlines, but the listener may take any time after a step. */
  @Override
  public long nanosLeft() {
    return Long.MAX_VALUE;
  }
}
