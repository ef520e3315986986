package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.cluster.ConnectedMember;
import dev.rondo.etcd.balancer.cluster.KnownCluster;
import dev.rondo.etcd.balancer.connector.ChannelContext;
import dev.rondo.etcd.balancer.connector.ConnectionSettings;
import dev.rondo.etcd.balancer.connector.ConnectorStatus;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.Pin;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A channel over all endpoints of a connection, with its own balancer and credentials. Thread-safe.
 *
 * <p>It outlives gRPC's channels, which a {@link ChannelKeeper} replaces.
 */
public final class EndpointChannel {
  private final ConnectionSettings settings;
  private final KnownCluster cluster = new KnownCluster();
  private final ChannelKeeper keeper;
  private volatile List<Endpoint> endpoints;
  private volatile boolean isIncompatible;

  /**
   * Creates a channel that does not connect before {@link #start}.
   *
   * @param endpoints may be empty; calls then wait for {@link #endpoints(List)}
   */
  public EndpointChannel(ChannelContext context, List<Endpoint> endpoints) {
    this.settings = context.settings();
    this.endpoints = endpoints;
    this.keeper = new ChannelKeeper(context, cluster, this::endpoints);
  }

  /** Starts to connect all endpoints. */
  public void start() {
    cluster.store().onReplaced(this::storeReplaced);
    keeper.start();
  }

  private void storeReplaced() {
    long term = cluster.store().latest().newTerm();
    keeper.current().run(balancer -> balancer.leaders().storeReplaced(term));
  }

  /**
   * Creates a call that ignores the cancellation and the deadline of the caller's {@link Context}:
   * a request that a gRPC service sends to etcd continues after the service has responded.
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
   * Replaces the endpoints with others of the same scheme, and waits until calls use them. That is
   * immediate unless gRPC's threads are blocked; the wait ends after one second.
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
      Thread.currentThread().interrupt(); // the list will be used, only later
    }
  }

  /** Fails all calls, because a library is missing or incompatible and no endpoint can be found. */
  public void fail(LinkageError error) {
    isIncompatible = true;
    Status failure = FailureReason.incompatibleLibrary(error);
    keeper.working().run(balancer -> balancer.handleNameResolutionError(failure));
  }

  /** Returns whether no endpoint can be found because a library is missing or incompatible. */
  public boolean isIncompatible() {
    return isIncompatible;
  }

  /** Returns the latest endpoint list. */
  public List<Endpoint> endpoints() {
    return endpoints;
  }

  /**
   * Replaces all connections with ones that use the current credentials, one endpoint at a time.
   * Unary calls complete on the old connections; streams are evicted.
   */
  public void replaceConnections() {
    ContextClassLoaderGuard.start(() -> keeper.working().run(EndpointBalancer::replaceConnections));
  }

  /** Returns the status of all endpoints, in the order of the endpoint list. */
  public List<EndpointStatus> statuses() {
    long leader = cluster.leader().leaderId();
    return connectorStatuses().stream().map(status -> status.describe(leader)).toList();
  }

  List<ConnectorStatus> connectorStatuses() {
    return keeper.current().read(EndpointBalancer::statuses, List.of());
  }

  /** Returns the members that are connected. */
  public List<MemberKey> members() {
    return keeper.current().read(EndpointBalancer::memberKeys, List.of());
  }

  /** Returns whether calls could go to another member than these. */
  public boolean hasUsableMemberBeyond(Set<MemberKey> avoided) {
    return keeper.current().read(balancer -> balancer.hasUsableMemberBeyond(avoided), false);
  }

  /** Returns whether a read may find a second member for its copy. */
  public boolean hasChoice() {
    return endpoints.size() > 1 || keeper.current().read(EndpointBalancer::hasChoice, true);
  }

  /** Looks for the members that are missing at once, because a call waits for one of them. */
  public void lookAgain() {
    keeper.current().run(EndpointBalancer::lookAgain);
  }

  /** Prepares for a pinned call, whose member may have come back during a long backoff. */
  public void prepareFor(Pin pin) {
    if (members().stream().noneMatch(pin::allows)) {
      keeper.current().run(EndpointBalancer::retryOverdue);
    }
  }

  /** Returns whether this member is a follower, or one of several whose leader is unknown. */
  public boolean mayBeFollower(MemberKey member) {
    long leader = cluster.leader().leaderId();
    return leader == 0 ? hasChoice() : leader != member.memberId();
  }

  /** Returns the member to which all writes go; empty if there is none, or several. */
  public Optional<MemberKey> leader() {
    return keeper.current().read(balancer -> balancer.publisher().leader(), Optional.empty());
  }

  /**
   * Replaces a gRPC channel that no longer ends calls. The new one has its own event loop, because
   * the shared ones have ended or are blocked.
   *
   * @param nanos for how long a call has been in flight; a channel that is younger is not replaced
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

  /** Returns whether members take calls, but those for the leader have to wait. */
  public boolean awaitsLeader() {
    return keeper.current().read(balancer -> balancer.publisher().awaitsLeader(), false);
  }

  /** Handles the Raft term of a response. */
  public void observeTerm(long seen) {
    if (cluster.leader().isNewTerm(seen)) {
      keeper.current().run(balancer -> balancer.leaders().probeAll());
    }
  }

  /** Handles a new token, with which members may report more. */
  public void tokenChanged() {
    keeper.current().run(EndpointBalancer::tokenChanged);
  }

  /**
   * Handles a refusal that may show a learner, a change of the leader, or a member that is gone.
   */
  public void refused(MemberKey member, Code code) {
    if (ConnectedMember.mayShowChange(code)) {
      keeper.current().run(balancer -> balancer.refused(member, code));
    }
  }

  /** Blocks for a moment, and then ends the calls that gRPC has not ended after {@link #close}. */
  public void endLeftoverCalls() {
    keeper.current().endLeftoverCalls();
  }

  /**
   * Closes all connections; calls in flight fail. Waits until the event loops have ended that no
   * other connection uses, because they need the class loader of the application until then.
   */
  public void close() {
    keeper.close();
  }
}
