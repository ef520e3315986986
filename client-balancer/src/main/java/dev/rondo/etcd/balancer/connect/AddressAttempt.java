package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberReport;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.NettyView;
import dev.rondo.etcd.balancer.transport.ProxyTunnel;
import io.grpc.Attributes;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One try of a {@link ConnectionRace}, at one of the endpoint's addresses. It creates a gRPC
 * subchannel, waits for the handshake, asks the member for its identity, and checks that the member
 * belongs to the right cluster. The result is either a usable connection or a {@link
 * ConnectFailure}.
 *
 * <p>After a success, this object continues to receive the subchannel's state changes, and tells
 * the {@link EndpointPool} when the connection is lost.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class AddressAttempt {
  /** An address of a type that no transport supports, so that connecting to it sends nothing. */
  private static final SocketAddress NOWHERE = new SocketAddress() {};

  private static final ConnectFailure UNIDENTIFIED =
      ConnectFailure.of(
          FailureKind.OTHER,
          "the server at the last known address of the host does not report its cluster ID");

  private enum Phase {
    CONNECTING,
    /** The connection is established, but the member has not been identified and accepted yet. */
    IDENTIFYING,
    /** The try has succeeded, and the connection has been handed to the race's owner. */
    SUCCEEDED,
    /** The try has failed, or was cancelled. */
    ABANDONED
  }

  private final EndpointPool pool;
  private final ConnectPlan.Entry entry;
  private final SocketAddress dialed; // differs from the entry's address only in a simulation
  private final boolean isAlone; // true if this will be the endpoint's only connection
  private final BalancerContext context;
  private final ConnectionRace owner;
  private final ServerVerification verification;
  private final NettyView netty = new NettyView();
  private final Subchannel subchannel;
  private final EndpointConnection connection;
  private final ConnectedMember member;
  private final Duration limit;
  private final ConnectTimeout timeout;
  private final long startedAt;
  private Phase phase = Phase.CONNECTING;

  AddressAttempt(
      EndpointPool pool, ConnectPlan.Entry entry, boolean isAlone, ConnectionRace owner) {
    this.pool = pool;
    this.entry = entry;
    this.isAlone = isAlone;
    this.context = pool.context();
    this.owner = owner;
    this.startedAt = context.scheduler().nanoTime();
    Endpoint endpoint = pool.endpoint();
    this.verification = new ServerVerification(context, endpoint);
    this.dialed = context.channel().dial(entry.address());
    this.subchannel = subchannel(endpoint, dialed);
    this.connection =
        new EndpointConnection(
            endpoint, subchannel, netty, context.monitor().newHealth(), context.onStreamFreed());
    connection.observeResponders(
        context.search().mayHideMembers() && !pool.isConnected(),
        () -> context.synchronization().execute(() -> pool.onL7LoadBalancerDetected(connection)),
        () -> context.synchronization().execute(() -> pool.onOtherCluster(connection)));
    this.member =
        new ConnectedMember(
            connection, context.probes(), context.timers(), context.leaders(), pool);
    context.monitor().add(member);
    this.limit = pool.connectTimeout().current();
    this.timeout =
        new ConnectTimeout(context.timers(), netty, limit, () -> owner.hangs(this), this::timedOut);
    subchannel.start(this::onStateChange);
  }

  private Subchannel subchannel(Endpoint endpoint, SocketAddress address) {
    Attributes attributes =
        netty
            .addTo(Attributes.newBuilder())
            .set(ProxyTunnel.TARGET, endpoint)
            .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, verification.authority())
            .build();
    return context
        .helper()
        .createSubchannel(
            CreateSubchannelArgs.newBuilder()
                .setAddresses(new EquivalentAddressGroup(address, attributes))
                .build());
  }

  ConnectPlan.Entry entry() {
    return entry;
  }

  void start() {
    timeout.start();
    connection.connect();
  }

  private void onStateChange(ConnectivityStateInfo change) {
    try {
      changed(change);
    } catch (RuntimeException | Error e) {
      context.synchronization().taskFailed();
      throw e;
    }
  }

  private void changed(ConnectivityStateInfo change) {
    switch (change.getState()) {
      case READY -> identifyMember();
      case TRANSIENT_FAILURE -> {
        disarmRetries();
        if (!isOver()) {
          fail(verification.explain(ConnectFailure.of(change.getStatus())));
        }
      }
      case IDLE -> { // the connection is closed, or the server sent GOAWAY
        if (phase != Phase.CONNECTING) {
          lost();
        }
      }
      case CONNECTING, SHUTDOWN -> {}
    }
  }

  /**
   * Keeps gRPC's own retries off the network. gRPC retries a failed subchannel until 5 s after its
   * shutdown, and has no public option against that. The attributes stay, because the handlers of a
   * new connection need them.
   */
  private void disarmRetries() {
    Attributes attributes = subchannel.getAddresses().getAttributes();
    subchannel.updateAddresses(List.of(new EquivalentAddressGroup(NOWHERE, attributes)));
  }

  private void lost() {
    if (phase == Phase.SUCCEEDED) {
      pool.lost(
          connection, netty.hasReceivedGoAway() || context.channel().hasSimulatedGoAway(dialed));
    } else {
      fail(ConnectFailure.CONNECTION_LOST);
    }
  }

  /** Asks the member for its identity. The connect timeout keeps running during this probe. */
  private void identifyMember() {
    if (phase == Phase.CONNECTING) {
      phase = Phase.IDENTIFYING;
      timeout.serverResponded();
      probe();
    }
  }

  private void probe() {
    if (!isOver()) {
      long start = context.scheduler().nanoTime();
      member
          .prober()
          .identify(limit.toNanos(), (report, status) -> memberIdentified(report, status, start));
    }
  }

  private void memberIdentified(@Nullable MemberReport report, Status status, long start) {
    if (isOver()) {
      return;
    }
    Duration took = context.scheduler().since(start);
    if (report != null) {
      timeout.cancel(); // the cluster check may wait for other members, which is not a timeout
      admit(report, took);
    } else if (FailureReason.isForeign(status) || FailureReason.isProxyError(status)) {
      fail(ConnectFailure.of(status));
    } else if (took.compareTo(limit) >= 0 || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      timedOut(); // the probe's deadline came first: unlike ConnectTimeout, it counts stalls
    } else if (FailureReason.code(status).isTransient()) {
      // Retry instead of using the member unidentified, because it may belong to another cluster.
      context.timers().schedule(this::probe, ConnectLimits.IDENTIFY_RETRY_DELAY);
    } else if (entry.isLastKnown()) {
      fail(UNIDENTIFIED);
    } else {
      succeed(null, took); // a gRPC server that does not report its identity, such as a proxy
    }
  }

  private void admit(MemberReport report, Duration probeTime) {
    Consumer<@Nullable Status> verdict =
        mismatch -> {
          if (mismatch == null) {
            succeed(report, probeTime);
          } else {
            fail(ConnectFailure.of(mismatch));
          }
        };
    if (!entry.isLastKnown()) {
      context.admission().check(pool.endpoint(), report, isAlone, verdict);
    } else if (report.clusterId() == 0) {
      fail(UNIDENTIFIED);
    } else {
      verdict.accept(context.admission().checkAtLastKnownAddress(report));
    }
  }

  private void succeed(@Nullable MemberReport report, Duration probeTime) {
    RequiredMember required = context.channel().requiredMember();
    if (required != null) {
      required.objection(report).ifPresent(why -> fail(ConnectFailure.of(FailureKind.OTHER, why)));
    }
    if (!isOver()) {
      end(Phase.SUCCEEDED);
      pool.connectTimeout().requestEnded(/* hasExpired= */ false);
      pool.setConnectTime(context.scheduler().since(startedAt));
      connection.becomeReady(report == null ? 0 : report.memberId(), probeTime);
      owner.connected(this, member, report);
    }
  }

  /**
   * Fails the try with a timeout. The next try gets a longer timeout only if the handshake had
   * completed, because more time does not help if the server does not accept connections.
   */
  private void timedOut() {
    pool.connectTimeout().requestEnded(/* hasExpired= */ phase == Phase.IDENTIFYING);
    fail(
        ConnectFailure.of(
            FailureKind.UNRESPONSIVE,
            "no response from the server within " + DurationText.of(limit)));
  }

  private void fail(ConnectFailure why) {
    if (!isOver()) {
      cancel(why.status());
      owner.failed(this, why);
    }
  }

  /** Cancels the try, and closes its connection. */
  void cancel(Status why) {
    // Close the socket immediately only after the handshake, because etcd logs aborted handshakes.
    boolean isHandshakeOver = phase == Phase.IDENTIFYING;
    end(Phase.ABANDONED);
    if (isHandshakeOver) {
      connection.discard(why);
    } else {
      connection.drain(why);
    }
  }

  private boolean isOver() {
    return phase == Phase.SUCCEEDED || phase == Phase.ABANDONED;
  }

  private void end(Phase last) {
    phase = last;
    timeout.cancel();
  }
}
