package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.cluster.ConnectedMember;
import dev.rondo.etcd.balancer.connector.ConnectAttempt.ConnectGoal;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.time.GrowingTimeout;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.search.AddressRotation;
import dev.rondo.etcd.balancer.search.SearchedEndpoint;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The members that are connected behind one endpoint, with one connection each. Usually that is
 * one. The {@link EndpointConnector} makes the first connection, and the search asks for more. The
 * pool checks what its members report, and removes those that are lost.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #members}.
 */
public final class EndpointPool implements SearchedEndpoint {
  private static final Logger log = ConnectionLog.get();

  private static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription(
          "the connection is not needed, because another connection is used instead");

  /** Is notified of all changes but those that it makes with {@link #add} and {@link #clear}. */
  interface PoolListener {
    /** Called when members have come or gone, and at least one is left. */
    void onMembersChanged();

    /** Called with the last report of that member; null if it had not reported. */
    void onLastMemberLost(@Nullable MemberReport report, ConnectFailure why);
  }

  private final Endpoint endpoint;
  private final PoolListener listener;
  private final BalancerContext context;
  private final GrowingTimeout connectTimeout;
  private final AddressRotation addresses = new AddressRotation();
  private final List<FurtherAttempt> attempts = new ArrayList<>(); // in flight
  private final Set<Long> shownMembers = new HashSet<>();
  private final Map<Long, ConnectFailure> losses =
      new HashMap<>(); // of members, while others stayed

  private volatile List<ConnectedMember> members = List.of(); // the oldest first
  private @Nullable ConnectFailure searchFailure; // since a member was last added
  private Duration connectTime = Duration.ZERO;
  private boolean isOtherClusterLogged;

  EndpointPool(Endpoint endpoint, BalancerContext context, PoolListener listener) {
    this.endpoint = endpoint;
    this.listener = listener;
    this.context = context;
    Duration configured = context.channel().settings().connectTimeout();
    this.connectTimeout = new GrowingTimeout(configured, configured.multipliedBy(4));
  }

  public List<ConnectedMember> members() {
    return members;
  }

  /** Returns why this member was lost, if the endpoint has stayed connected. */
  public Optional<ConnectFailure> lossOf(long memberId) {
    return Optional.ofNullable(losses.get(memberId));
  }

  /** Returns why a try to find a further member has failed. */
  public Optional<ConnectFailure> searchFailure() {
    return Optional.ofNullable(searchFailure);
  }

  @Override
  public boolean hasFailedTry() {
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

  AddressRotation addresses() {
    return addresses;
  }

  /** Returns the timeout of the next attempt, which grows while the member is there, but slow. */
  GrowingTimeout connectTimeout() {
    return connectTimeout;
  }

  /** Adds the member behind a connection. The caller announces it. */
  ConnectedMember add(MonitoredConnection made, @Nullable MemberReport report) {
    ConnectedMember member =
        new ConnectedMember(
            made, context.timers(), context.leaders(), this::reportReceived, this::drop);
    MemberKey key = member.key();
    context.cluster().reached(key, report == null ? "" : report.version(), !isConnected());
    if (report != null) {
      member.accept(report);
    }
    if (key.memberId() != 0) {
      shownMembers.add(key.memberId());
    }
    losses.remove(key.memberId());
    searchFailure = null;
    members = Stream.concat(members.stream(), Stream.of(member)).toList();
    return member;
  }

  /** Uses a further connection, which leads to another member. */
  private void join(MonitoredConnection made, MemberReport report) {
    ConnectedMember member = add(made, report);
    listener.onMembersChanged();
    context.leaders().reportReceived(report);
    context.onChange().run();
    member.greet();
  }

  /**
   * Handles a response of another member on a connection. One connection then reaches them all, so
   * the others are closed, unless streams would have to move for that.
   */
  void balancesRequests(EndpointConnection connection) {
    if (memberOf(connection).isEmpty() || connection.health().isBalancer()) {
      return;
    }
    log.debug("{} is an L7 load balancer: several members respond on one connection", endpoint);
    List<ConnectedMember> spare =
        members.stream().skip(1).filter(member -> !member.connection().hasStreams()).toList();
    stopLooking(NOT_NEEDED);
    remove(spare);
    members.forEach(ConnectedMember::becomeBalancer);
    listener.onMembersChanged();
    context.onChange().run();
    spare.forEach(member -> member.connection().drain(NOT_NEEDED));
  }

  /**
   * Handles a connection that is closed, or that the server is about to close (GOAWAY). Calls in
   * flight may complete on it.
   */
  void lost(EndpointConnection gone) {
    if (disconnect(gone, ConnectFailure.CONNECTION_LOST)) {
      gone.retire(ConnectFailure.CONNECTION_LOST.status());
    } else {
      gone.close();
    }
  }

  /** Stops using a connection. Calls in flight may complete on it. */
  void drop(EndpointConnection gone, Status why) {
    if (disconnect(gone, ConnectFailure.of(why))) {
      gone.drain(ConnectFailure.CONNECTION_LOST.status());
    }
  }

  /** Disconnects an unresponsive member and evicts the attempts on its connection. */
  void unresponsive(EndpointConnection gone) {
    ConnectFailure why =
        ConnectFailure.of(
            FailureKind.OTHER,
            "unresponsive: no response to a probe" + gone.health().silenceHint());
    disconnect(gone, why);
    gone.evictAll(why.status());
  }

  /** Removes the member behind a connection. Returns false if there is none. */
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
    // before attempts are evicted: their retries must find the other members
    context.onChange().run();
    return true;
  }

  private void reportReceived(ConnectedMember member, MemberReport report) {
    if (members.contains(member)) {
      boolean isAlone = members.size() == 1;
      context.admission().check(endpoint, report, isAlone, why -> checked(member, report, why));
    }
  }

  private void checked(ConnectedMember member, MemberReport report, @Nullable Status mismatch) {
    if (!members.contains(member)) {
      return;
    }
    if (mismatch != null) { // it did not report at first
      drop(member.connection(), mismatch);
      return;
    }
    boolean isNews = !report.equals(member.report());
    if (isNews) {
      // it may have needed a token
      context.cluster().reached(member.key(), report.version(), members.size() == 1);
      context.leaders().memberChanged(member.report(), report);
    }
    member.accept(report);
    context.leaders().reportReceived(report);
    context.leaders().forgetUnlessReported();
    if (isNews) {
      context.onChange().run();
    }
  }

  /** Removes and returns all members, and leaves their connections to the caller. */
  List<ConnectedMember> clear(Status why) {
    List<ConnectedMember> before = members;
    stopLooking(why);
    members = List.of();
    losses.clear();
    return before;
  }

  /** Removes members, and leaves their connections to the caller. */
  private void remove(List<ConnectedMember> gone) {
    members = members.stream().filter(member -> !gone.contains(member)).toList();
  }

  /** Cancels the attempts at further connections. */
  private void stopLooking(Status why) {
    for (FurtherAttempt further : List.copyOf(attempts)) {
      further.attempt.cancel(why);
      further.ended();
    }
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public List<MonitoredConnection> connections() {
    return members.stream().map(ConnectedMember::monitored).toList();
  }

  @Override
  public Set<Long> shownMembers() {
    return Collections.unmodifiableSet(shownMembers);
  }

  void setConnectTime(Duration took) {
    connectTime = took;
  }

  @Override
  public Duration connectTime() {
    return connectTime;
  }

  @Override
  public boolean hasUntriedAddress() {
    return addresses.hasUntried();
  }

  @Override
  public void tryAnother(boolean isForNewAddress, Runnable then) {
    ConnectGoal goal = isForNewAddress ? ConnectGoal.NEW_ADDRESS : ConnectGoal.FURTHER_MEMBER;
    FurtherAttempt further = new FurtherAttempt(goal, then);
    attempts.add(further);
    further.attempt.start();
  }

  /** One attempt to reach another member, at one address. */
  private final class FurtherAttempt implements ConnectAttempt.Owner {
    private final ConnectAttempt attempt;
    private final Runnable then;

    FurtherAttempt(ConnectGoal goal, Runnable then) {
      this.attempt = new ConnectAttempt(EndpointPool.this, goal, this, 1);
      this.then = then;
    }

    @Override
    public void connected(MonitoredConnection made, @Nullable MemberReport report) {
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
      ended();
      if (!why.equals(ConnectAttempt.NOTHING_TO_TRY)) {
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
      attempts.remove(this);
      context.synchronization().execute(then); // runs after the current task
    }
  }
}
