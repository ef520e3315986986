package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.member.ProbeCredentials;
import dev.rondo.etcd.balancer.routing.WriteHold;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.Pin;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The channel on which a {@code Connection} sends its calls to all of its endpoints. It has its own
 * load balancer and credentials, and is the entry point to this package. Thread-safe.
 *
 * <p>This object lasts as long as the {@code Connection}. The underlying gRPC channel may not:
 * {@link ChannelKeeper} replaces that channel if it fails.
 */
public final class EndpointChannel {
  private final ConnectionSettings settings;
  private final ProbeCredentials credentials;
  private final KnownCluster cluster = new KnownCluster();
  private final ChannelKeeper keeper;
  private volatile List<Endpoint> endpoints;
  private volatile boolean isIncompatible;

  /**
   * Creates a channel, which does not connect until {@link #start} is called.
   *
   * @param endpoints the initial endpoints. If the list is empty, calls wait until {@link
   *     #endpoints(List)} provides some.
   */
  public EndpointChannel(ChannelContext context, List<Endpoint> endpoints) {
    this.settings = context.settings();
    this.credentials = context.probeCredentials();
    this.endpoints = endpoints;
    this.keeper = new ChannelKeeper(context, cluster, this::endpoints);
  }

  /** Starts connecting to all endpoints. */
  public void start() {
    cluster.store().onReplaced(this::storeReplaced);
    cluster.damage().onSuspected(() -> keeper.current().run(EndpointBalancer::damageChanged));
    keeper.start();
  }

  private void storeReplaced() {
    long term = cluster.store().latest().newTerm();
    keeper.current().run(balancer -> balancer.leaders().storeReplaced(term));
    if (cluster.damage().forgetDiverged(member -> true)) {
      keeper.current().run(EndpointBalancer::damageChanged);
    }
  }

  /**
   * Creates a gRPC call that ignores the cancellation and the deadline of the caller's {@link
   * Context}. If the application is itself a gRPC service, its request to etcd therefore continues
   * after the service has responded to its own client.
   */
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    Context callers = Context.current();
    if (callers == Context.ROOT) {
      return keeper.working().intercepted().newCall(method, options);
    }
    Context lasting = callers.fork();
    Context before = lasting.attach();
    try {
      return keeper.working().intercepted().newCall(method, options);
    } finally {
      lasting.detach(before);
    }
  }

  /**
   * Replaces the endpoint list, and waits briefly until new calls use it. The change normally takes
   * effect immediately, unless gRPC's threads are blocked. The new endpoints must have the same
   * scheme as the old ones.
   */
  public void endpoints(List<Endpoint> endpoints) {
    this.endpoints = endpoints;
    isIncompatible = false;
    CountDownLatch inUse = new CountDownLatch(1);
    ContextClassLoaderGuard.start(
        () -> keeper.working().run(balancer -> balancer.updateEndpoints(inUse::countDown)));
    try {
      var unused = inUse.await(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the new list still takes effect, only later
    }
  }

  /**
   * Fails all calls, because a missing or incompatible library keeps the client from discovering
   * any endpoints.
   */
  public void fail(LinkageError error) {
    isIncompatible = true;
    Status failure = FailureReason.incompatibleLibrary(error);
    keeper.working().run(balancer -> balancer.handleNameResolutionError(failure));
  }

  /**
   * Returns whether a missing or incompatible library keeps the client from discovering any
   * endpoints.
   */
  public boolean isIncompatible() {
    return isIncompatible;
  }

  /** Returns the latest endpoint list. */
  public List<Endpoint> endpoints() {
    return endpoints;
  }

  /**
   * Replaces all TCP connections with new ones that use the current TLS credentials, one endpoint
   * at a time. Unary calls complete on the old connections, and streams are evicted.
   */
  public void replaceConnections() {
    ContextClassLoaderGuard.start(() -> keeper.working().run(EndpointBalancer::replaceConnections));
  }

  /** Returns the status of all endpoints, in the order of the endpoint list. */
  public List<EndpointStatus> statuses() {
    long leader = cluster.leader().leaderId();
    return connectorStatuses().stream().map(status -> status.describe(leader)).toList();
  }

  /** Returns the distinct local addresses of the TCP connections to the connected members. */
  public List<InetAddress> localAddresses() {
    return connectorStatuses().stream()
        .flatMap(status -> status.members().stream())
        .flatMap(member -> member.connection().localAddress().stream())
        .distinct()
        .toList();
  }

  List<ConnectorStatus> connectorStatuses() {
    return keeper.current().read(EndpointBalancer::statuses, List.of());
  }

  /** Returns the connected members. */
  public List<MemberKey> members() {
    return keeper.current().read(EndpointBalancer::memberKeys, List.of());
  }

  /**
   * Returns whether a member outside {@code avoided} is connected and usable. A member with the
   * verdict {@code BEHIND}, {@code ISOLATED}, {@code CORRUPT} or {@code SILENT} does not count as
   * usable.
   */
  public boolean hasUsableMemberOtherThan(Set<MemberKey> avoided) {
    return keeper.current().read(balancer -> balancer.hasUsableMemberOtherThan(avoided), false);
  }

  /** Returns whether a member is connected, and the versions of all connected members are known. */
  public boolean areVersionsKnown() {
    return keeper.current().read(EndpointBalancer::areVersionsKnown, false);
  }

  /** Returns whether there may be a second member to which a hedged read could be sent. */
  public boolean hasChoice() {
    return endpoints.size() > 1 || keeper.current().read(EndpointBalancer::hasChoice, true);
  }

  /**
   * Restarts the search for unconnected members without backoff, because a call is waiting for one
   * of those members.
   */
  public void lookAgain() {
    keeper.current().run(EndpointBalancer::lookAgain);
  }

  /**
   * Prepares for a call that is pinned to one member or endpoint. If that target is not connected,
   * long reconnect backoffs are cut short, because the target may have come back in the meantime.
   */
  public void prepareFor(Pin pin) {
    if (members().stream().noneMatch(pin::allows)) {
      keeper.current().run(EndpointBalancer::retryOverdue);
    }
  }

  /**
   * Returns whether this member may be a follower. That is the case if another member is known to
   * be the leader, or if the leader is unknown and there may be several members.
   */
  public boolean mayBeFollower(MemberKey member) {
    long leader = cluster.leader().leaderId();
    return leader == 0 ? hasChoice() : leader != member.memberId();
  }

  /**
   * Returns the member to which all writes are currently routed. Returns empty if writes have no
   * single target, or if there is no other voting member to choose from.
   */
  public Optional<MemberKey> leader() {
    return keeper.current().read(balancer -> balancer.publisher().leader(), Optional.empty());
  }

  /**
   * Replaces a gRPC channel that is stuck, which means that it no longer completes or fails calls.
   * The new channel gets its own event loop, because the shared event loops have terminated or are
   * blocked.
   *
   * @param nanos how long the stuck call has been in flight. If the current channel was created
   *     more recently, the call belongs to an earlier channel, and nothing is replaced.
   */
  public void replaceStuck(long nanos) {
    keeper.replaceStuck(nanos);
  }

  /** Returns the settings of the connection. */
  public ConnectionSettings settings() {
    return settings;
  }

  public KnownCluster cluster() {
    return cluster;
  }

  boolean isLeaderless() {
    return keeper.current().read(EndpointBalancer::isLeaderless, false);
  }

  /** See {@link Calls#route}. */
  public Calls.Route route() {
    return keeper.current().read(balancer -> balancer.publisher().route(), Calls.Route.UNKNOWN);
  }

  /** See {@link Calls#hasCredentials}. */
  public boolean hasCredentials() {
    return credentials.hasAny();
  }

  /** Returns why new writes have to wait although members are connected. */
  public Set<WriteHold> writeHolds() {
    return keeper.current().read(balancer -> balancer.publisher().writeHolds(), Set.of());
  }

  /**
   * Takes note of the Raft term in a response. A new term indicates an etcd election, so the client
   * then asks the members for the new leader.
   */
  public void observeTerm(long seen) {
    if (cluster.leader().isNewTerm(seen)) {
      keeper.current().run(balancer -> balancer.leaders().probeAll());
    }
  }

  /**
   * Called when the client has a new token. Members that have given an incomplete status report are
   * probed again, because some etcd versions report their full status only to authenticated users.
   */
  public void tokenChanged() {
    keeper.current().run(EndpointBalancer::tokenChanged);
  }

  /**
   * Called when a member has rejected a request. If the error suggests that the member is a
   * learner, that the leader has changed, or that the member is gone, the client updates its
   * information about the member.
   */
  public void refused(MemberKey member, Code code) {
    if (ConnectedMember.mayShowChange(code)) {
      keeper.current().run(balancer -> balancer.refused(member, code));
    }
  }

  /**
   * Blocks for a grace period, and then fails any calls that gRPC has left unfinished after {@link
   * #close}.
   */
  public void endLeftoverCalls() {
    keeper.current().endLeftoverCalls();
  }

  /**
   * Closes all TCP connections, which fails the calls in flight. Waits for the termination of the
   * event loops that no other {@code Connection} uses, because they need the application's class
   * loader until they have terminated.
   */
  public void close() {
    keeper.close();
  }
}
