package dev.rondo.etcd.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberChanges;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.cluster.internal.MemberPromotion;
import dev.rondo.etcd.cluster.internal.MemberUpdates;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.StatusRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The asynchronous form of {@link ClusterClient}: lists and changes the members of an etcd cluster,
 * and returns futures instead of blocking. Get an instance from {@link ClusterClient#async()}.
 * Immutable and thread-safe.
 *
 * <p>An invalid argument makes the method itself throw. If a call fails, its future completes
 * exceptionally with the exception that the blocking method would throw. Futures complete on
 * {@linkplain dev.rondo.etcd.balancer.Connection#executor() the connection's executor}, unless the
 * call settings specify another executor. Cancelling a future cancels the call.
 */
public class AsyncClusterClient {
  private final Calls calls;

  AsyncClusterClient(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public AsyncClusterClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public AsyncClusterClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncClusterClient(calls.with(settings));
  }

  /** Checks whether the cluster has a quorum. See {@link ClusterClient#checkQuorum}. */
  public CompletableFuture<QuorumStatus> checkQuorum(Duration timeout) {
    CallSettings limited = calls.settings().with(call -> call.timeout(timeout));
    return calls
        .with(limited)
        .observe(QuorumCheck.OPERATION, steps -> new QuorumCheck(steps).start());
  }

  /** Lists the members with a linearizable read. See {@link ClusterClient#list}. */
  public CompletableFuture<List<Member>> list() {
    return list(Rpcs.Cluster.LIST, true);
  }

  /** Lists the members from one member's local data. See {@link ClusterClient#listLocally}. */
  public CompletableFuture<List<Member>> listLocally() {
    return list(Rpcs.Cluster.LOCAL_LIST, false);
  }

  private CompletableFuture<List<Member>> list(
      Rpc<MemberListRequest, MemberListResponse> rpc, boolean isLinearizable) {
    return calls.call(
        rpc,
        MemberListRequest.newBuilder().setLinearizable(isLinearizable).build(),
        answer -> members(answer.getMembersList()));
  }

  /** Adds a voting member. See {@link ClusterClient#add}. */
  public CompletableFuture<MemberAdded> add(URI... peerUrls) {
    requireNonNull(peerUrls, "peerUrls");
    return add(calls, addRequest(false, peerUrls));
  }

  /** Adds a learner (a non-voting member). See {@link ClusterClient#addLearner}. */
  public CompletableFuture<MemberAdded> addLearner(URI... peerUrls) {
    requireNonNull(peerUrls, "peerUrls");
    MemberAddRequest request = addRequest(true, peerUrls);
    String operation = Rpcs.Cluster.ADD.operation();
    return calls.observe(
        operation,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps, operation);
          CompletableFuture<MemberAdded> adding = add(steps, request);
          return Operations.chain(
              operation,
              adding,
              (added, failure) ->
                  failure instanceof EtcdException e && e.code() == Code.TOO_MANY_LEARNERS
                      ? failWithLearners(deadline.calls(), e)
                      : adding);
        });
  }

  /** Fails with {@code rejection}, which also names the learners if the members can be listed. */
  private CompletableFuture<MemberAdded> failWithLearners(Calls calls, EtcdException rejection) {
    return Operations.chain(
        rejection.operation(),
        new AsyncClusterClient(calls.background()).list(),
        (members, failure) -> {
          throw members == null ? rejection : MembershipErrors.withLearners(rejection, members);
        });
  }

  private static MemberAddRequest addRequest(boolean isLearner, URI... peerUrls) {
    return MemberAddRequest.newBuilder()
        .addAllPeerURLs(PeerUrlRules.checked(peerUrls))
        .setIsLearner(isLearner)
        .build();
  }

  private static CompletableFuture<MemberAdded> add(Calls calls, MemberAddRequest request) {
    return MemberChanges.call(
        calls,
        Rpcs.Cluster.ADD,
        request,
        answer -> new MemberAdded(member(answer.getMember()), members(answer.getMembersList())));
  }

  /** Promotes a learner to a voting member. See {@link ClusterClient#promote}. */
  public CompletableFuture<List<Member>> promote(MemberId member) {
    checked(requireNonNull(member, "member"));
    String operation = Rpcs.Cluster.PROMOTE.operation();
    return calls.observe(
        operation,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps, operation);
          // The version only decides about a warning, so the lookup must not prevent the promotion.
          Calls lookup = steps.within(steps.settings().timeout().dividedBy(4)).background();
          return Operations.chain(
              operation,
              lookup.call(
                  Rpcs.Maintenance.STATUS,
                  StatusRequest.getDefaultInstance(),
                  status -> List.of(status.getVersion())),
              (versions, failure) ->
                  new AsyncClusterClient(deadline.calls())
                      .promote(member, versions == null ? List.of() : versions));
        });
  }

  /**
   * Promotes a learner without first asking for the etcd version, for callers that already know it.
   *
   * @param versions the etcd versions that the members run. They are used only to decide whether to
   *     warn that an upgrade to 3.6 would lose the promotion.
   */
  CompletableFuture<List<Member>> promote(MemberId member, List<String> versions) {
    return MemberPromotion.call(
        calls,
        Rpcs.Cluster.PROMOTE,
        MemberPromoteRequest.newBuilder().setID(checked(member)).build(),
        answer -> {
          LearnerBugs.warnIfUpgradeLosesPromotion(member, versions);
          return members(answer.getMembersList());
        });
  }

  /** Replaces a member's peer URLs. See {@link ClusterClient#update}. */
  public CompletableFuture<List<Member>> update(MemberId member, URI... peerUrls) {
    requireNonNull(member, "member");
    requireNonNull(peerUrls, "peerUrls");
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder()
            .setID(checked(member))
            .addAllPeerURLs(PeerUrlRules.checked(peerUrls))
            .build();
    return MemberUpdates.call(
        calls,
        member.value(),
        Rpcs.Cluster.UPDATE,
        request,
        answer -> members(answer.getMembersList()));
  }

  /** Removes a member permanently. See {@link ClusterClient#remove}. */
  public CompletableFuture<List<Member>> remove(MemberId member) {
    requireNonNull(member, "member");
    return MemberChanges.call(
        calls,
        Rpcs.Cluster.REMOVE,
        MemberRemoveRequest.newBuilder().setID(checked(member)).build(),
        answer -> members(answer.getMembersList()));
  }

  private static long checked(MemberId member) {
    if (member.isNone()) {
      throw new IllegalArgumentException("member must be a valid member ID, but was 0");
    }
    return member.value();
  }

  private static List<Member> members(List<dev.rondo.etcd.wire.Member> members) {
    return members.stream().map(AsyncClusterClient::member).toList();
  }

  private static Member member(dev.rondo.etcd.wire.Member member) {
    return new Member(
        MemberId.of(member.getID()),
        member.getName(),
        member.getPeerURLsList().stream().map(PeerUrlRules::parse).toList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }

  @Override
  public String toString() {
    return "AsyncClusterClient[settings=" + calls.settings() + "]";
  }
}
