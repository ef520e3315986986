package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.ConnectPlan.Goal;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.GrowingTimeout;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberReport;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The members that are connected through one endpoint, with one TCP connection each. Usually there
 * is only one member, but a load balancer or a DNS name can lead to several. The {@link
 * EndpointConnector} opens the first connection, and {@code MemberSearch} asks the pool to open
 * more. The pool checks the cluster ID in each status report from its members, and removes members
 * whose connection is lost.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #members}.
 */
public final class EndpointPool implements ConnectedMember.Owner {
  private static final Logger log = ConnectionLog.get();

  private static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription(
          "the connection is not needed, because another connection is used instead");
  private static final Status WITHDRAWN =
      Status.UNAVAILABLE.withDescription(
          "DNS no longer lists the last known address of the host; reconnecting");

  /**
   * Is notified when the pool's members change, except for the changes that the listener makes
   * itself by calling {@link #add} or {@link #clear}.
   */
  interface PoolListener {
    /**
     * Called when members have been added or removed, and at least one member is still connected.
     */
    void onMembersChanged();

    /**
     * Called when the pool has lost its last member.
     *
     * @param report that member's latest report, or null if it has never sent one
     */
    void onLastMemberLost(@Nullable MemberReport report, ConnectFailure why);
  }

  private final Endpoint endpoint;
  private final PoolListener listener;
  private final BalancerContext context;
  private final GrowingTimeout connectTimeout;
  private final AddressRotation addresses = new AddressRotation();
  private final KnownHost host;
  // The addresses of the provisional members; see markProvisional()
  private final Map<ConnectedMember, SocketAddress> provisional = new LinkedHashMap<>();
  private final List<SearchRace> searches = new ArrayList<>(); // in flight
  private final List<EndpointConnection> abandoned = new ArrayList<>(); // may still be open
  private final Set<Long> everReachedMembers = new HashSet<>();
  private final Map<Long, ConnectFailure> losses = new HashMap<>(); // by member ID; see lossOf()

  private volatile List<ConnectedMember> members = List.of(); // the oldest connection first
  private @Nullable ConnectFailure searchFailure; // cleared when a member is added
  private Duration connectTime = Duration.ZERO;
  private boolean isOtherClusterLogged;
  private @Nullable Long otherClusterAt; // see onOtherCluster()

  EndpointPool(Endpoint endpoint, BalancerContext context, PoolListener listener) {
    this.endpoint = endpoint;
    this.listener = listener;
    this.context = context;
    this.host = context.channel().host(endpoint);
    Duration configured = context.channel().settings().connectTimeout();
    this.connectTimeout =
        new GrowingTimeout(configured, configured.multipliedBy(ConnectLimits.MAX_TIMEOUT_GROWTH));
  }

  public List<ConnectedMember> members() {
    return members;
  }

  /**
   * Returns why the connection to this member was lost. A loss is recorded only if the endpoint was
   * still connected to another member at the time.
   */
  public Optional<ConnectFailure> lossOf(long memberId) {
    return Optional.ofNullable(losses.get(memberId));
  }

  /**
   * Returns why the latest failed attempt to find an additional member has failed. Returns empty if
   * no such attempt has failed since a member was last added.
   */
  public Optional<ConnectFailure> searchFailure() {
    return Optional.ofNullable(searchFailure);
  }

  /** Returns whether a try of the search has failed since a member was last found here. */
  boolean hasFailedTry() {
    return searchFailure != null;
  }

  boolean isConnected() {
    return !members.isEmpty();
  }

  BalancerContext context() {
    return context;
  }

  private Optional<ConnectedMember> memberOf(EndpointConnection connection) {
    return members.stream().filter(member -> member.connection() == connection).findFirst();
  }

  KnownHost host() {
    return host;
  }

  AddressRotation addresses() {
    return addresses;
  }

  /**
   * Returns the timeout for the next try. It grows while the server completes the handshake but
   * does not identify itself in time.
   */
  GrowingTimeout connectTimeout() {
    return connectTimeout;
  }

  /** Adds the member on a new connection. The caller must notify the balancer of the change. */
  void add(ConnectedMember member, @Nullable MemberReport report) {
    MemberKey key = member.key();
    context.cluster().reached(key, report, !isConnected());
    if (report != null) {
      member.accept(report);
    }
    if (key.memberId() != 0) {
      everReachedMembers.add(key.memberId());
    }
    losses.remove(key.memberId());
    searchFailure = null;
    members = Stream.concat(members.stream(), Stream.of(member)).toList();
  }

  /**
   * Records that a connection was made at a last known address, if the pool has accepted it. The
   * host name may have been pointed elsewhere while the old server keeps running, so the member is
   * <em>provisional</em>: the next answer from DNS decides whether its connection is kept.
   */
  void markProvisional(EndpointConnection connection, SocketAddress address) {
    ConnectedMember member = memberOf(connection).orElse(null);
    if (member != null) {
      provisional.put(member, address);
      host.refresh(); // an answer may have ended the retries already
    }
  }

  /** Returns the members that are not {@linkplain #markProvisional provisional}. */
  List<ConnectedMember> confirmedMembers() {
    return members.stream().filter(member -> !provisional.containsKey(member)).toList();
  }

  /** Handles the result of any lookup of the host. */
  void lookupEnded(LookupResult result) {
    List.copyOf(searches).forEach(search -> search.race.lookupEnded(result));
    if (result.isAnswer() && !provisional.isEmpty()) {
      decideProvisional(result.addresses());
    }
  }

  /**
   * Confirms the provisional members whose address an answer from DNS lists, and disconnects the
   * other provisional members. Calls in flight may complete on their connections.
   */
  private void decideProvisional(List<SocketAddress> answer) {
    addresses.update(answer);
    List<ConnectedMember> confirmed = new ArrayList<>();
    List<ConnectedMember> withdrawn = new ArrayList<>();
    provisional.forEach((member, at) -> (answer.contains(at) ? confirmed : withdrawn).add(member));
    provisional.clear();
    withdrawn.forEach(member -> disconnect(member.connection(), ConnectFailure.of(WITHDRAWN)));
    withdrawn.forEach(member -> member.connection().retire(WITHDRAWN));
    for (ConnectedMember member : confirmed) {
      MemberReport report = member.report();
      if (report != null) { // the member now counts as evidence of where the endpoint leads
        context.admission().check(endpoint, report, /* isAlone= */ false, admitted -> {});
      }
    }
    context.onChange().run();
  }

  /** Adds an additional member that the search has found, and notifies the balancer. */
  private void join(ConnectedMember member, MemberReport report) {
    add(member, report);
    listener.onMembersChanged();
    context.leaders().reportReceived(report);
    context.onChange().run();
    member.sendFirstProbes();
  }

  /**
   * Called when different members have responded on one connection, which shows that the endpoint
   * is an L7 (gRPC) load balancer. A single connection then reaches all members, so the pool keeps
   * its oldest connection and closes the others. A connection that carries streams is kept too, so
   * that those streams need not fail over.
   */
  void onL7LoadBalancerDetected(EndpointConnection connection) {
    if (memberOf(connection).isEmpty() || connection.health().isL7LoadBalancer()) {
      return;
    }
    log.debug("{} is an L7 load balancer: several members respond on one connection", endpoint);
    List<ConnectedMember> spare =
        members.stream().skip(1).filter(member -> !member.connection().hasStreams()).toList();
    stopLooking(NOT_NEEDED);
    remove(spare);
    members.forEach(ConnectedMember::becomeL7LoadBalancer);
    listener.onMembersChanged();
    context.onChange().run();
    spare.forEach(member -> member.connection().drain(NOT_NEEDED));
  }

  /**
   * Called when a second cluster has responded on a connection, which only a proxy can cause. The
   * pool reconnects, because the cluster may have been replaced. If it happens again soon
   * afterwards, the pool keeps its last connection: each reconnect sends the same number of
   * requests, so a round-robin proxy could pass every retry of a call to the same foreign backend.
   */
  void onOtherCluster(EndpointConnection connection) {
    if (memberOf(connection).isPresent()) {
      context.admission().mayLeadToSeveralClusters(endpoint);
      long now = context.timers().scheduler().nanoTime();
      boolean isRepeated =
          otherClusterAt != null && now - otherClusterAt < ConnectLimits.OTHER_CLUSTER_WINDOW;
      otherClusterAt = now;
      if (isRepeated && members.size() == 1 && !connection.leadsOnlyToOtherCluster()) {
        onL7LoadBalancerDetected(connection);
        return;
      }
    }
    drop(connection, EndpointConnection.OTHER_CLUSTER);
  }

  /**
   * Handles a connection that has been closed, or that the server is about to close (GOAWAY). Calls
   * in flight may complete on it.
   */
  void lost(EndpointConnection gone, boolean isGoAway) {
    if (isGoAway) {
      gone.goAwayReceived();
      memberOf(gone).ifPresent(member -> context.leaders().memberSentGoAway(member.report()));
    }
    if (disconnect(gone, ConnectFailure.CONNECTION_LOST) || gone.keepsWatches()) {
      gone.retire(ConnectFailure.CONNECTION_LOST.status());
    } else {
      gone.close();
    }
  }

  /** Stops using a connection. Calls in flight may complete on it. */
  @Override
  public void drop(EndpointConnection gone, Status why) {
    if (disconnect(gone, ConnectFailure.of(why)) || gone.keepsWatches()) {
      gone.drain(ConnectFailure.CONNECTION_LOST.status());
    }
  }

  /** Disconnects from an unresponsive member, and evicts the call attempts on its connection. */
  @Override
  public void unresponsive(EndpointConnection gone) {
    ConnectFailure why =
        ConnectFailure.of(
            FailureKind.OTHER,
            "unresponsive: no response to a probe" + gone.health().silenceHint());
    disconnect(gone, why);
    gone.evictAll(why.status());
    abandoned.removeIf(each -> each == gone || !each.isOpen());
    abandoned.add(gone);
  }

  /**
   * Retires the abandoned connections that are still open for stranded watches, because the
   * application no longer wants connections with this endpoint or these credentials.
   */
  void retireAbandoned(Status why) {
    abandoned.stream().filter(EndpointConnection::keepsWatches).forEach(each -> each.retire(why));
    abandoned.clear();
  }

  /** Removes the member that uses this connection. Returns false if the pool has no such member. */
  private boolean disconnect(EndpointConnection gone, ConnectFailure why) {
    ConnectedMember member = memberOf(gone).orElse(null);
    if (member == null) {
      return false;
    }
    remove(List.of(member));
    if (!isConnected()) {
      stopLooking(why.status());
      listener.onLastMemberLost(member.report(), why);
      return true;
    }
    losses.put(member.key().memberId(), why);
    String id = Long.toHexString(member.key().memberId());
    log.debug("lost member {} behind {}: {}", id, endpoint, FailureReason.of(why.status()));
    listener.onMembersChanged();
    context.leaders().memberDisconnected(member.report());
    // Publish the change before the caller evicts the call attempts, so that their retries go to
    // other members.
    context.onChange().run();
    return true;
  }

  @Override
  public void reportReceived(ConnectedMember member, MemberReport report) {
    if (provisional.containsKey(member) && report.clusterId() != 0) {
      checked(member, report, context.admission().checkAtLastKnownAddress(report));
    } else if (members.contains(member)) {
      boolean isAlone = members.size() == 1;
      context.admission().check(endpoint, report, isAlone, why -> checked(member, report, why));
    }
  }

  private void checked(ConnectedMember member, MemberReport report, @Nullable Status mismatch) {
    if (!members.contains(member)) {
      return;
    }
    if (mismatch != null) { // the member had not reported its cluster ID when it connected
      drop(member.connection(), mismatch);
      return;
    }
    boolean hasChanged = !report.equals(member.report());
    if (hasChanged) {
      // Record the version again, because the member may reveal it only once the client has a
      // token.
      context.cluster().reached(member.key(), report, members.size() == 1);
      context.leaders().memberChanged(member.report(), report);
    }
    boolean wasVersionKnown = member.isVersionKnown();
    member.accept(report);
    context.leaders().reportReceived(report);
    context.leaders().forgetUnlessReported();
    if (hasChanged || member.isVersionKnown() != wasVersionKnown) {
      context.onChange().run();
    }
  }

  /** Removes and returns all members. The caller must close their connections. */
  List<ConnectedMember> clear(Status why) {
    List<ConnectedMember> before = members;
    stopLooking(why);
    remove(before);
    losses.clear();
    return before;
  }

  /** Removes these members. The caller must close their connections. */
  private void remove(List<ConnectedMember> gone) {
    members = members.stream().filter(member -> !gone.contains(member)).toList();
    gone.forEach(provisional::remove);
  }

  /** Cancels all races that look for additional members. */
  private void stopLooking(Status why) {
    for (SearchRace search : List.copyOf(searches)) {
      search.race.cancel(why);
      search.ended();
    }
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the IDs of all members that the client has ever reached through this endpoint. */
  Set<Long> everReachedMembers() {
    return Collections.unmodifiableSet(everReachedMembers);
  }

  void setConnectTime(Duration took) {
    connectTime = took;
  }

  /** Returns how long it took to establish the latest connection. */
  Duration connectTime() {
    return connectTime;
  }

  /** Returns whether the latest lookup has returned an address that has never been tried. */
  boolean hasUntriedAddress() {
    return addresses.hasUntried();
  }

  /**
   * Opens one more connection, and keeps it if it leads to a member that is not connected yet.
   *
   * @param then runs after the connection has been kept, has been closed, or has failed
   */
  void tryAnother(Goal goal, Runnable then) {
    SearchRace search = new SearchRace(goal, then);
    searches.add(search);
    search.race.run();
  }

  /** A race that looks for an additional member behind the endpoint, at one of its addresses. */
  private final class SearchRace implements ConnectionRace.Owner {
    private final ConnectionRace race;
    private final Runnable then;
    private final boolean hasFallback; // whether another address is tried if this race fails

    SearchRace(Goal goal, Runnable then) {
      this.race = new ConnectionRace(EndpointPool.this, ConnectPlan.Terms.ofSearch(goal), this);
      this.then = then;
      this.hasFallback =
          goal == Goal.FURTHER_MEMBER && !addresses.hasOneAddress() && !addresses.hasUntried();
    }

    @Override
    public void connected(ConnectedMember made, @Nullable MemberReport report) {
      ended();
      if (report != null && isWanted(report.memberId())) {
        log.debug("found member {} behind {}", Long.toHexString(report.memberId()), endpoint());
        join(made, report);
      } else {
        made.connection().discard(NOT_NEEDED);
      }
    }

    private boolean isWanted(long memberId) {
      return memberId != 0
          && members.size() < context.channel().settings().maxConnectionsPerEndpoint()
          && !context.isConnectedTo(memberId);
    }

    @Override
    public void failed(ConnectFailure why) {
      if (hasFallback) {
        searches.remove(this);
        tryAnother(Goal.NEXT_ADDRESS, then);
      } else {
        ended();
      }
      if (!why.equals(ConnectPlan.NOTHING_TO_TRY)) {
        searchFailure = why;
      }
      EndpointFailure failure = why.describe(endpoint());
      if (failure.code() == Code.CLUSTER_ID_MISMATCH && !isOtherClusterLogged) {
        isOtherClusterLogged = true;
        log.warn("a server behind {} is not used: {}", endpoint(), failure.reason());
      } else {
        log.debug("found no other member behind {}: {}", endpoint(), failure.reason());
      }
    }

    void ended() {
      searches.remove(this);
      context.synchronization().execute(then); // runs after the current task
    }
  }
}
