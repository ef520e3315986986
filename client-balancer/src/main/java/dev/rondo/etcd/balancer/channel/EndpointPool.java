package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.search.AddressRotation;
import dev.rondo.etcd.balancer.search.SearchedEndpoint;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The members that are connected behind one endpoint, with one connection each. Usually that is
 * one. The {@link EndpointConnector} makes the first connection, and the search asks for more.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #members}.
 */
final class EndpointPool implements SearchedEndpoint {
  private static final Logger log = ConnectionLog.get();

  static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription("another connection to the endpoint takes its place");

  private final EndpointConnector connector;
  private final BalancerContext context;
  private final AddressRotation addresses = new AddressRotation();
  private final List<FurtherAttempt> attempts = new ArrayList<>(); // in flight
  private final Set<Long> shownMembers = new HashSet<>();
  private volatile List<ConnectedMember> members = List.of(); // the oldest first
  private Duration connectTime = Duration.ZERO;
  private boolean isOtherClusterLogged;

  EndpointPool(EndpointConnector connector, BalancerContext context) {
    this.connector = connector;
    this.context = context;
  }

  List<ConnectedMember> members() {
    return members;
  }

  Optional<ConnectedMember> memberOf(EndpointConnection connection) {
    return members.stream().filter(member -> member.connection() == connection).findFirst();
  }

  AddressRotation addresses() {
    return addresses;
  }

  void add(ConnectedMember member) {
    long id = member.connection().member().memberId();
    if (id != 0) {
      shownMembers.add(id);
    }
    members = Stream.concat(members.stream(), Stream.of(member)).toList();
  }

  /** Removes members, and leaves their connections to the caller. */
  void remove(List<ConnectedMember> gone) {
    members = members.stream().filter(member -> !gone.contains(member)).toList();
  }

  /** Cancels the attempts at further connections. */
  void stopLooking(Status why) {
    for (FurtherAttempt further : List.copyOf(attempts)) {
      further.attempt.cancel(why);
      further.ended();
    }
  }

  @Override
  public Endpoint endpoint() {
    return connector.endpoint();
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
    FurtherAttempt further = new FurtherAttempt(isForNewAddress, then);
    attempts.add(further);
    further.attempt.start();
  }

  /** One attempt to reach another member, at one address. */
  private final class FurtherAttempt implements ConnectAttempt.Owner {
    private final ConnectAttempt attempt;
    private final boolean isForNewAddress;
    private final Runnable then;

    FurtherAttempt(boolean isForNewAddress, Runnable then) {
      this.attempt = new ConnectAttempt(connector, context, this, 1);
      this.isForNewAddress = isForNewAddress;
      this.then = then;
    }

    @Override
    public List<SocketAddress> select(List<SocketAddress> found) {
      addresses.update(found);
      return isForNewAddress && !addresses.hasUntried() ? List.of() : List.of(addresses.next());
    }

    @Override
    public void admit(MemberReport report, Consumer<@Nullable ClusterIdMismatchException> verdict) {
      context.admission().checkFurther(endpoint(), report, verdict);
    }

    @Override
    public void connected(
        MonitoredConnection made, @Nullable MemberReport report, SocketAddress address) {
      ended();
      if (report != null && isWanted(report.memberId())) {
        log.debug("found member {} behind {}", Long.toHexString(report.memberId()), endpoint());
        connector.join(made, report);
      } else {
        made.connection().discard(NOT_NEEDED);
      }
    }

    private boolean isWanted(long memberId) {
      return memberId != 0
          && members.size() < context.channel().settings().maxConnectionsPerEndpoint()
          && !connector.isReachedAnywhere(memberId);
    }

    @Override
    public void failed(ConnectFailure why) {
      ended();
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
