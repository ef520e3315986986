package dev.rondo.etcd.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lists, adds, promotes, replaces and removes the members (servers) of an etcd cluster, and checks
 * whether the cluster has a quorum. Get an instance from {@code Etcd.cluster()} or {@link #over}.
 * Immutable and thread-safe.
 *
 * <p>A <em>quorum</em> is a majority of the voting members. etcd cannot commit writes without one.
 * A <em>learner</em> is a member that replicates the data but does not vote, so it does not count
 * towards the quorum. To grow a cluster safely, add the new member as a learner, start its server,
 * and promote it to a voting member once it has caught up with the leader:
 *
 * <pre>{@code
 * ClusterClient cluster = ClusterClient.over(connection);
 * MemberAdded added = cluster.addLearner(URI.create("http://10.0.0.4:2380"));
 * // start etcd on 10.0.0.4, then:
 * cluster.promoteWhenInSync(added.member().id(), Duration.ofMinutes(10), System.out::println);
 * }</pre>
 *
 * <p>The methods block; {@link #async()} returns a client that does not. If a call fails, the
 * method throws an {@link EtcdException}, except that {@link #checkQuorum} reports the failure in
 * its result. Each method documents the {@linkplain EtcdException#code() error codes} that you may
 * want to handle. If the client cannot tell whether etcd has applied a change, the exception is an
 * {@link OutcomeUnknownException}. In that case, call {@link #list} to see whether the change took
 * effect.
 */
public class ClusterClient {
  private final Calls calls;
  private final Supplier<List<Endpoint>> endpoints;
  private final Supplier<Connection> connector;

  /**
   * Implements the blocking methods. Its futures complete on I/O threads, so they may only be
   * passed to {@link Blocking#await}, and must never reach the application.
   */
  private final AsyncClusterClient direct;

  /**
   * Creates a client.
   *
   * @param endpoints returns the connection's current endpoints
   * @param connector opens a separate connection to the same endpoints, for promotions and {@link
   *     #replace}
   */
  ClusterClient(Calls calls, Supplier<List<Endpoint>> endpoints, Supplier<Connection> connector) {
    this.calls = calls;
    this.endpoints = endpoints;
    this.connector = connector;
    this.direct = new AsyncClusterClient(calls);
  }

  /**
   * Returns a client that sends its calls over {@code connection}. The client does not own the
   * connection, so you remain responsible for closing the connection.
   */
  public static ClusterClient over(Connection connection) {
    return new ClusterClient(
        Calls.over(connection),
        () -> endpoints(connection),
        () -> SeparateConnections.open(connection));
  }

  private static List<Endpoint> endpoints(Connection connection) {
    return connection.endpoints().stream().map(EndpointStatus::endpoint).toList();
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public ClusterClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public ClusterClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new ClusterClient(calls.with(settings), endpoints, connector);
  }

  /**
   * Returns a copy of this client that sends its calls over {@code other}, with the same call
   * settings.
   */
  ClusterClient on(Connection other) {
    return new ClusterClient(
        Calls.over(other).with(calls.settings()), () -> endpoints(other), connector);
  }

  /**
   * Returns a client whose methods return futures instead of blocking. It has the same operations
   * as this client, except for {@link #promoteWhenInSync} and {@link #replace}, which can take
   * minutes and exist only in blocking form.
   */
  public AsyncClusterClient async() {
    return new AsyncClusterClient(calls.async());
  }

  /**
   * Checks whether this client can reach an etcd leader that has a quorum. Use this method in your
   * application's health check. It does not throw if etcd is unavailable; check {@link
   * QuorumStatus#hasQuorum()} on the result instead.
   *
   * <p>The check is a linearizable read that returns no keys. If there is no response within 250
   * ms, the client sends the read to all endpoints, so that one frozen or partitioned follower does
   * not fail the check. If the cluster has just lost its leader, the check succeeds only if a new
   * leader is elected before the timeout. If the client has to authenticate first, it sends that
   * login request to only one member at a time, so a faulty member can delay the check.
   *
   * <p>The etcd user needs no role or permission for the check. However, if etcd rejects the user's
   * password or token, the result reports no quorum, with that rejection as its {@linkplain
   * QuorumStatus#failure() failure}.
   *
   * @param timeout the time limit for the whole check, including the time to connect and to
   *     authenticate; from 1 ms to 365 days. It overrides this client's call timeout.
   * @throws EtcdException if the thread is interrupted
   */
  public QuorumStatus checkQuorum(Duration timeout) {
    return Blocking.await(direct.checkQuorum(timeout));
  }

  /**
   * Lists the members of the cluster. The read is linearizable, so the list reflects all membership
   * changes that completed before this call.
   *
   * <p>etcd 3.4 and older do not support a linearizable member list. On those versions, this method
   * returns one member's local view, as {@link #listLocally} does, so the list may be slightly
   * stale.
   */
  public List<Member> list() {
    return Blocking.await(direct.list());
  }

  /**
   * Lists the members of the cluster from the local data of whichever member receives the request.
   * Unlike {@link #list}, this method works even if the cluster has no leader, but the list may be
   * stale.
   */
  public List<Member> listLocally() {
    return Blocking.await(direct.listLocally());
  }

  /**
   * Adds a voting member to the cluster. Start the new member's server afterwards. Prefer {@link
   * #addLearner}: a new voting member counts towards the quorum size immediately, even before its
   * server has started, so a wrong URL can cost the cluster its quorum.
   *
   * <p>Fails with {@code PEER_URL_EXIST} if another member already has one of the URLs, and with
   * {@code MEMBER_NOT_ENOUGH_STARTED} or {@code UNHEALTHY} if etcd finds that too few members are
   * running or connected to make the change safely.
   *
   * @param peerUrls the URLs at which the other members will reach the new member; at least one,
   *     each of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if there is no URL, or if a URL does not have that form
   */
  public MemberAdded add(URI... peerUrls) {
    return Blocking.await(direct.add(peerUrls));
  }

  /**
   * Adds a learner, which is a member that replicates the data but does not vote. Start the
   * learner's server afterwards, and then call {@link #promoteWhenInSync} to make it a voting
   * member.
   *
   * <p>Fails with the same error codes as {@link #add}. Also fails with {@code TOO_MANY_LEARNERS}
   * if the cluster already has its maximum number of learners, which is one by default. The message
   * then says which learners to promote or remove.
   *
   * @param peerUrls the URLs at which the other members will reach the learner; at least one, each
   *     of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if there is no URL, or if a URL does not have that form
   */
  public MemberAdded addLearner(URI... peerUrls) {
    return Blocking.await(direct.addLearner(peerUrls));
  }

  /**
   * Promotes a learner to a voting member, and returns the updated member list. This method does
   * not wait for the learner to catch up with the leader; {@link #promoteWhenInSync} does.
   *
   * <p>Fails with {@code LEARNER_NOT_READY} if the learner has not caught up yet, with {@code
   * MEMBER_NOT_LEARNER} if the member is already a voting member, and with {@code MEMBER_NOT_FOUND}
   * if the cluster has no member with this ID.
   *
   * <p>If authentication is enabled, etcd before 3.5.28 and 3.6.6 accepts a promotion only at the
   * leader. If the leader is not connected, the client connects to the leader's {@linkplain
   * Member#clientUrls() client URLs} for this call. If the client cannot reach the leader, the call
   * fails with {@code FAILED_PRECONDITION}, and so do {@link #promoteWhenInSync} and {@link
   * #replace}.
   *
   * <p>On etcd 3.5.1 to 3.5.19, this method logs a warning, because the member would be listed as a
   * learner again after a direct upgrade from those versions to 3.6 (etcd issue 19557).
   */
  public List<Member> promote(MemberId member) {
    return Blocking.await(direct.promote(member));
  }

  /**
   * Promotes a learner without first asking for the etcd version, for callers that already know it.
   *
   * @param versions the etcd versions that the members run. They are used only to decide whether to
   *     warn that an upgrade to 3.6 would lose the promotion.
   */
  List<Member> promote(MemberId member, List<String> versions) {
    return Blocking.await(direct.promote(member, versions));
  }

  /**
   * Waits until a learner has caught up with the leader, and then promotes it to a voting member.
   *
   * <p>The client promotes the learner only if the learner responds to a status request, because
   * promoting a member that is down could cost the cluster its quorum. The client sends that
   * request to the learner's {@linkplain Member#clientUrls() client URLs}, so the learner need not
   * be one of your endpoints.
   *
   * <p>It is not an error if the member is already listed as a voting member. The call then waits
   * until the member's server has started, and returns the member. However, some etcd versions can
   * wrongly list a learner as a voting member (see {@link #update}). On those versions, the client
   * tests an already listed voting member by transferring the leadership to it, because only a real
   * voting member can become the leader. The client skips this test if it has seen etcd accept the
   * member's promotion, as it does in a normal call for a learner.
   *
   * @param learner the ID of the member to promote
   * @param timeout how long to keep retrying. Once this time has passed, the call fails with the
   *     error of its last attempt, such as {@code LEARNER_NOT_READY}.
   * @param listener receives progress events on the calling thread. If the listener throws, the
   *     call stops and rethrows that exception.
   * @return the promoted member
   * @throws IllegalArgumentException if the cluster has no member with this ID
   */
  public Member promoteWhenInSync(
      MemberId learner, Duration timeout, Consumer<? super MembershipEvent> listener) {
    requireNonNull(learner, "learner");
    requireNonNull(timeout, "timeout");
    requireNonNull(listener, "listener");
    try (var change = new MembershipChange(this, calls, connector, listener)) {
      return change.promoteWhenInSync(learner, timeout);
    }
  }

  /**
   * Replaces a cluster member with a new one, without putting the quorum at risk. This method adds
   * the new member as a learner, waits until the learner has caught up, promotes it, and only then
   * removes the old member. If the old member is the leader, the client transfers the leadership to
   * the new member before the removal.
   *
   * <p>You have to start the new etcd server yourself, when the listener receives {@link
   * MemberAdded}:
   *
   * <pre>{@code
   * cluster.replace(old.id(), URI.create("http://10.0.0.4:2380"), Duration.ofMinutes(10), event -> {
   *   if (event instanceof MemberAdded added) {
   *     startServer(added.members()); // its --initial-cluster, with --initial-cluster-state=existing
   *   }
   * });
   * }</pre>
   *
   * <p><b>Protecting the quorum.</b> Before the client promotes or removes a member, it checks that
   * enough voting members are responding to form a quorum after that step. If too few respond, or
   * if etcd rejects a step for a temporary reason, the client retries the step until the timeout
   * expires.
   *
   * <p>Before it removes the old member, the client also verifies that the new member is running
   * and votes. Usually the new member's own status is enough. In two cases, the client transfers
   * the leadership to the new member as a test, because only a running voting member can become the
   * leader:
   *
   * <ul>
   *   <li>This client has never been able to reach the new member.
   *   <li>The etcd version can wrongly list a learner as a voting member (see {@link #update}), and
   *       this client has not seen etcd accept the promotion.
   * </ul>
   *
   * <p><b>If the old member is down.</b> Some etcd versions do not allow a member to be added while
   * another member is down: all 3.4 releases, 3.5 before 3.5.30, and 3.6 before 3.6.11. On those
   * versions, the client removes the old member first if that member is down.
   *
   * <p><b>Resuming.</b> If the call fails or your application crashes, call this method again with
   * the same arguments to continue the replacement. Because an earlier call may already have
   * removed the old member, it is not an error if {@code old} is not in the cluster. If the new
   * member has been added but has not started, the resumed call waits for 5 s or half of the
   * timeout, whichever is shorter, and then sends {@link MemberAdded} again. The listener must then
   * start the server, unless the server is already running.
   *
   * <p><b>If {@code peerUrl} already belongs to another voting member,</b> either an earlier call
   * has promoted that member, or the URL is a mistake. If an earlier call with the same {@code old}
   * and {@code peerUrl} began the replacement over the same {@link Connection}, the client
   * remembers that and continues. Otherwise, the number of voting members decides:
   *
   * <ul>
   *   <li>With an odd number, such as 3, the call throws an {@link IllegalArgumentException},
   *       because removing the old member would lower the cluster's fault tolerance.
   *   <li>With an even number, such as 4, the client removes the old member, even if the URL was a
   *       mistake. The cluster then tolerates as many failures as before.
   * </ul>
   *
   * <p><b>During a {@code CORRUPT} alarm.</b> A new member copies its data from the leader. So if
   * the old member is the leader while any member has a {@code CORRUPT} alarm, the client first
   * moves the leadership to a voting member that has no alarm. If all other voting members have an
   * alarm, the call fails with {@code CORRUPT} before it changes anything. So does a call that
   * would replace the only voting member.
   *
   * @param old the ID of the member to remove
   * @param peerUrl the URL at which the other members will reach the new member, of the form {@code
   *     http(s)://host:port}
   * @param timeout how long to keep retrying, for all steps together. Once this time has passed,
   *     the call fails with the error of its last attempt.
   * @param listener receives progress events on the calling thread. If the listener throws, the
   *     call stops and rethrows that exception.
   * @return the new member
   * @throws IllegalArgumentException if {@code peerUrl} is malformed or belongs to the old member,
   *     or if it belongs to another voting member and is rejected as described above
   */
  public Member replace(
      MemberId old, URI peerUrl, Duration timeout, Consumer<? super MembershipEvent> listener) {
    requireNonNull(old, "old");
    requireNonNull(peerUrl, "peerUrl");
    requireNonNull(timeout, "timeout");
    requireNonNull(listener, "listener");
    try (var change = new MembershipChange(this, calls, connector, listener)) {
      return change.replace(old, peerUrl, timeout);
    }
  }

  /**
   * Replaces a member's peer URLs, at which the other members reach it, and returns the updated
   * member list.
   *
   * <p>Fails with {@code MEMBER_NOT_FOUND} if the cluster has no member with this ID, and with
   * {@code PEER_URL_EXIST} if another member already has one of the URLs.
   *
   * <p>Fails with {@code FAILED_PRECONDITION} for a learner on etcd 3.4, on 3.5 before 3.5.31, and
   * on 3.6 before 3.6.12. After the update, those versions would list the learner as a voting
   * member, although it does not vote (etcd issue 21694). Remove the learner and add it again
   * instead.
   *
   * @param peerUrls the new URLs; at least one, each of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if there is no URL, or if a URL does not have that form
   */
  public List<Member> update(MemberId member, URI... peerUrls) {
    return Blocking.await(direct.update(member, peerUrls));
  }

  /**
   * Permanently removes a member from the cluster, and returns the updated member list. The
   * member's etcd server shuts down when it learns of the removal.
   *
   * <p>Fails with {@code MEMBER_NOT_FOUND} if the cluster has no member with this ID, which
   * includes a member that has already been removed. Fails with {@code MEMBER_NOT_ENOUGH_STARTED}
   * or {@code UNHEALTHY} if the remaining members would not have a quorum.
   */
  public List<Member> remove(MemberId member) {
    return Blocking.await(direct.remove(member));
  }

  @Override
  public String toString() {
    return "ClusterClient[settings=" + calls.settings() + "]";
  }
}
