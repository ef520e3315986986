package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.cluster.internal.QuorumRead;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks the voting members for a {@link ClusterDefragmentation}, and holds the routes to them. The
 * methods block. Not thread-safe.
 */
final class Voters implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /**
   * A voting member that has just served a linearizable read.
   *
   * @param calls go only to this member. They fail if it is down, rather than waiting for it.
   */
  record Voter(MemberId id, String name, Calls calls, MemberStatus status) {
    boolean isLeader() {
      return status.isLeader();
    }
  }

  private final Calls calls;
  private final OperationFuture<?> owner;
  private final Map<MemberId, MemberRoute> routes = new HashMap<>();

  /** Creates an instance whose calls are cancelled with {@code owner}. */
  Voters(Calls calls, OperationFuture<?> owner) {
    this.calls = calls;
    this.owner = owner;
  }

  <T> T await(CompletableFuture<T> call) {
    return Blocking.await(owner.step(call));
  }

  /**
   * Returns the voters in the order of their names, once each of them has served a linearizable
   * read, which proves that it is up to date and part of the quorum.
   *
   * @throws EtcdException with {@code UNHEALTHY} if that does not happen within the call timeout
   */
  List<Voter> requireAllServing() {
    SharedDeadline deadline = new SharedDeadline(calls, owner.operation());
    while (true) {
      try {
        return check();
      } catch (EtcdException e) {
        pauseOrThrow(deadline, e);
      }
    }
  }

  private List<Voter> check() {
    List<Member> members = list();
    for (Member member : members) {
      at(member, () -> await(QuorumRead.send(reach(member), owner.operation())));
    }
    // A second round, because a member may have failed while another was slow to serve its read.
    List<Voter> voters = new ArrayList<>();
    for (Member member : members) {
      voters.add(at(member, () -> voter(member)));
    }
    MemberId leader = voters.get(0).status().leader();
    if (leader.isNone() || !voters.stream().allMatch(v -> v.status().leader().equals(leader))) {
      throw failure(Code.UNHEALTHY, "the members do not agree on a leader");
    }
    return voters;
  }

  private List<Member> list() {
    List<Member> members =
        await(
            calls.call(
                Rpcs.Cluster.LIST,
                Rpcs.Cluster.LINEARIZABLE_LIST_REQUEST,
                MemberListResponse::getMembersList));
    if (members.isEmpty() || members.stream().anyMatch(member -> member.getID() == 0)) {
      throw failure(
          Code.FAILED_PRECONDITION,
          "a proxy, such as etcd's grpc-proxy, hides the members. Connect to a member directly");
    }
    return members.stream()
        .filter(member -> !member.getIsLearner())
        .sorted(Comparator.comparing(Member::getName))
        .toList();
  }

  private Calls reach(Member member) {
    MemberId id = MemberId.of(member.getID());
    MemberRoute route = routes.get(id);
    if (route == null || route.calls().memberWithId(id.value()).isEmpty()) {
      if (route != null) {
        routes.remove(id);
        route.close();
      }
      route = await(calls.reach(id, MemberRoute.Preference.ADVERTISED, owner.operation()));
      routes.put(id, route);
    }
    return route.calls();
  }

  private Voter voter(Member member) {
    MemberId id = MemberId.of(member.getID());
    Calls any = reach(member);
    Calls pinned =
        any.at(
            any.memberWithId(id.value())
                .orElseThrow(() -> failure(Code.UNAVAILABLE, "the connection was lost")));
    MemberStatus status = await(AsyncMaintenanceClient.status(pinned));
    if (!status.header().memberId().equals(id)) {
      throw failure(Code.UNAVAILABLE, "a load balancer has passed the request to another member");
    }
    return new Voter(id, member.getName(), pinned, status);
  }

  /** Runs a check of one member, and reports a temporary failure as an unhealthy cluster. */
  private <T> T at(Member member, Supplier<T> check) {
    try {
      return check.get();
    } catch (EtcdException e) {
      if (!isTemporary(e)) {
        throw e;
      }
      String name = member.getName().isEmpty() ? "a new member" : member.getName();
      String detail = "the cluster cannot spare a member while %s is not serving: ".formatted(name);
      throw EtcdException.of(
          Code.UNHEALTHY, WriteOutcome.NOT_APPLIED, owner.operation(), detail + e.reason(), e);
    }
  }

  /**
   * Waits until a member has caught up after its defragmentation, and returns its status. Fails
   * before the deadline if the member does not even report its status.
   */
  MemberStatus awaitServing(Voter voter, SharedDeadline deadline) {
    while (true) {
      try {
        await(QuorumRead.send(voter.calls(), owner.operation()));
        return await(AsyncMaintenanceClient.status(voter.calls()));
      } catch (EtcdException e) {
        pauseOrThrow(deadline, e);
        await(AsyncMaintenanceClient.status(voter.calls()));
      }
    }
  }

  private void pauseOrThrow(SharedDeadline deadline, EtcdException failure) {
    if (!isTemporary(failure) || deadline.nanosLeft() <= RETRY_DELAY.toNanos()) {
      throw failure;
    }
    await(calls.scheduler().pause(RETRY_DELAY));
  }

  private static boolean isTemporary(EtcdException failure) {
    return failure.code().category() == Code.Category.RETRY_LATER;
  }

  private EtcdException failure(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, owner.operation(), detail, null);
  }

  @Override
  public void close() {
    routes.values().forEach(MemberRoute::close);
  }
}
