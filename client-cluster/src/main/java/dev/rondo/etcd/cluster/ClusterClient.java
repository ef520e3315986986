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
 * Lists and changes the members of the cluster. Safe for use by many threads.
 *
 * <p>To add a member safely, add it as a learner. A learner does not count for the quorum until it
 * has caught up with the leader and is promoted:
 *
 * <pre>{@code
 * ClusterClient cluster = ClusterClient.over(connection);
 * MemberAdded added = cluster.addLearner(URI.create("http://10.0.0.4:2380"));
 * // start etcd on 10.0.0.4, then:
 * cluster.promoteWhenInSync(added.member().id(), Duration.ofMinutes(10), System.out::println);
 * }</pre>
 *
 * <p>All methods except {@link #checkQuorum} throw an {@link EtcdException} if the call fails; each
 * method lists the codes that callers may want to handle. If a change may have been applied, the
 * exception is an {@link OutcomeUnknownException}: list the members to find out.
 */
public class ClusterClient {
  private final Calls calls;
  private final Supplier<List<Endpoint>> endpoints;
  private final Supplier<Connection> connector;
  private final AsyncClusterClient direct; // completes on I/O threads: only for Blocking.await

  /**
   * Creates a client.
   *
   * @param endpoints returns the current endpoints of the connection
   * @param connector opens another connection to the same endpoints
   */
  ClusterClient(Calls calls, Supplier<List<Endpoint>> endpoints, Supplier<Connection> connector) {
    this.calls = calls;
    this.endpoints = endpoints;
    this.connector = connector;
    this.direct = new AsyncClusterClient(calls);
  }

  /** Returns a client that uses {@code connection}. The caller closes the connection. */
  public static ClusterClient over(Connection connection) {
    return new ClusterClient(
        Calls.over(connection),
        () -> endpoints(connection),
        () -> MemberConnection.openBeside(connection));
  }

  private static List<Endpoint> endpoints(Connection connection) {
    return connection.endpoints().stream().map(EndpointStatus::endpoint).toList();
  }

  /** Returns a client with changed call settings; {@code changes} receives the current ones. */
  public ClusterClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public ClusterClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new ClusterClient(calls.with(settings), endpoints, connector);
  }

  /** Returns a client with the same call settings that uses another connection. */
  ClusterClient on(Connection other) {
    return new ClusterClient(
        Calls.over(other).with(calls.settings()), () -> endpoints(other), connector);
  }

  /**
   * Returns a client that does not block. It has the same operations, except for {@link
   * #promoteWhenInSync} and {@link #replace}, which take minutes.
   */
  public AsyncClusterClient async() {
    return new AsyncClusterClient(calls.async());
  }

  /**
   * Checks that this client reaches a leader that has a quorum, for a health check. An outage is a
   * result, not an exception.
   *
   * <p>The check is a linearizable read that returns no keys. If there is no response within 250
   * ms, all endpoints are asked, so that a frozen or isolated follower does not fail the check. If
   * the leader is lost, the check succeeds only if the election ends in time. A login that the
   * check has to wait for goes to one member at a time.
   *
   * <p>The user needs no role or permission. But if etcd refuses the login or the token, the check
   * fails with that reason.
   *
   * @param timeout from one millisecond to 365 days, in place of the timeout of this client; it
   *     includes the time to connect and to log in
   * @throws EtcdException if the thread is interrupted
   */
  public QuorumStatus checkQuorum(Duration timeout) {
    return Blocking.await(direct.checkQuorum(timeout));
  }

  /**
   * Lists the members. The read is linearizable: it sees all earlier changes.
   *
   * <p>Servers up to 3.4 do not support linearizable lists. They respond as for {@link
   * #listLocally}, so the list may be slightly stale.
   */
  public List<Member> list() {
    return Blocking.await(direct.list());
  }

  /**
   * Lists the members that the member receiving the request knows. This works without a leader, but
   * the list may be stale.
   */
  public List<Member> listLocally() {
    return Blocking.await(direct.listLocally());
  }

  /**
   * Adds a voting member. The quorum size increases immediately, even before the new member has
   * started, so prefer {@link #addLearner}.
   *
   * <p>Fails with {@code PEER_URL_EXIST} if another member has one of the URLs, and with {@code
   * MEMBER_NOT_ENOUGH_STARTED} or {@code UNHEALTHY} if the cluster is not healthy enough for the
   * change.
   *
   * @param peerUrls at least one, of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if a URL has another form
   */
  public MemberAdded add(URI... peerUrls) {
    return Blocking.await(direct.add(peerUrls));
  }

  /**
   * Adds a learner: a member that replicates the data but does not vote.
   *
   * <p>Fails like {@link #add}, and with {@code TOO_MANY_LEARNERS} if the cluster has reached its
   * maximum number of learners, which is one by default.
   *
   * @param peerUrls at least one, of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if a URL has another form
   */
  public MemberAdded addLearner(URI... peerUrls) {
    return Blocking.await(direct.addLearner(peerUrls));
  }

  /**
   * Promotes a learner to a voting member. Returns the members after the change.
   *
   * <p>Fails with {@code LEARNER_NOT_READY} until the learner has caught up with the leader, with
   * {@code MEMBER_NOT_LEARNER} if the member already votes, and with {@code MEMBER_NOT_FOUND}.
   *
   * <p>On etcd 3.5.1 to 3.5.19, this method logs a warning, because a direct upgrade from those
   * versions to 3.6 loses the promotion (etcd issue 19557).
   */
  public List<Member> promote(MemberId member) {
    return Blocking.await(direct.promote(member));
  }

  /** Promotes a learner in a cluster whose members are known to run these etcd versions. */
  List<Member> promote(MemberId member, List<String> versions) {
    return Blocking.await(direct.promote(member, versions));
  }

  /**
   * Waits until a learner has caught up with the leader, and promotes it. Returns the member, also
   * if it votes already.
   *
   * <p>A learner that does not respond is not promoted, because the cluster could lose its quorum
   * with it. The client finds it by the client URLs that it advertises.
   *
   * <p>If the member is listed as a voter already, the call waits until the member has started. On
   * etcd versions where {@link #update} can hide a learner, the client may also transfer the
   * leadership to the member, to prove that the member votes.
   *
   * @param timeout the maximum time to wait; then the call fails with the reason why the last
   *     attempt was not possible, such as {@code LEARNER_NOT_READY}
   * @param listener is called on this thread; what it throws ends the call
   * @throws IllegalArgumentException if the cluster has no such member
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
   * Replaces a member by a new one without ever risking the quorum: adds a learner, waits until it
   * has caught up, promotes it, and only then removes the old member. Returns the new member.
   *
   * <pre>{@code
   * cluster.replace(old.id(), URI.create("http://10.0.0.4:2380"), Duration.ofMinutes(10), event -> {
   *   if (event instanceof MemberAdded added) {
   *     startServer(added.members()); // its --initial-cluster, with --initial-cluster-state=existing
   *   }
   * });
   * }</pre>
   *
   * <p>If this method is interrupted, even by a crash, another call with the same arguments resumes
   * the replacement. For that reason, the old member may be gone already. If the new member has
   * still not started after 5 s or half of the timeout, whichever is shorter, the resumed call
   * repeats {@link MemberAdded}. The listener must then start the server unless it is running.
   *
   * <p>The old member is removed only after the new member has confirmed that it votes. If the
   * client cannot reach the new member, or if {@link #update} may have hidden a learner, the client
   * transfers the leadership to the new member as proof.
   *
   * <p>A step after which too few of the voting members would respond is not taken. Such a step,
   * and one that the server refuses, is tried again until the timeout. Etcd 3.4, 3.5 up to 3.5.29
   * and 3.6 up to 3.6.10 add no member while another one is down. If that is the old member, it is
   * removed first. If the old member is the leader, the new one takes over the leadership.
   *
   * <p>The new member copies the leader's data. So if the old member is the leader during a {@code
   * CORRUPT} alarm, the client first moves the leadership to a voter without an alarm. If all other
   * voters have an alarm, the call fails with {@code CORRUPT} before it changes anything. If the
   * old member is the only voter, the client logs a warning and continues.
   *
   * @param old the member to remove
   * @param peerUrl the URL of the new member, of the form {@code http(s)://host:port}
   * @param timeout the maximum time to wait; then the call fails with the reason why the last
   *     attempt was not possible
   * @param listener is called on this thread; what it throws ends the call
   * @throws IllegalArgumentException if the URL has another form or belongs to the old member. Also
   *     if it belongs to another voter and the number of voters is odd, unless this connection has
   *     begun the replacement. An even number of voters counts as an interrupted replacement.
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
   * Replaces the peer URLs of a member. Returns the members after the change.
   *
   * <p>Fails with {@code MEMBER_NOT_FOUND}, and with {@code PEER_URL_EXIST} if another member has
   * one of the URLs.
   *
   * <p>Do not update a learner on etcd 3.4, or before 3.5.31 and 3.6.12. These versions then list
   * the learner as a voter, although it does not vote and can no longer be promoted (etcd issue
   * 21694). This method logs a warning if that happens. Remove the learner and add it again
   * instead.
   *
   * @param peerUrls at least one, of the form {@code http(s)://host:port}
   * @throws IllegalArgumentException if a URL has another form
   */
  public List<Member> update(MemberId member, URI... peerUrls) {
    return Blocking.await(direct.update(member, peerUrls));
  }

  /**
   * Removes a member permanently. Its server stops when it learns of the removal. Returns the
   * members after the change.
   *
   * <p>Fails with {@code MEMBER_NOT_FOUND}, also if the member was removed earlier, and with {@code
   * MEMBER_NOT_ENOUGH_STARTED} or {@code UNHEALTHY} if the remaining members would not have a
   * quorum.
   */
  public List<Member> remove(MemberId member) {
    return Blocking.await(direct.remove(member));
  }

  @Override
  public String toString() {
    return "ClusterClient[settings=" + calls.settings() + "]";
  }
}
