package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.transport.ConnectTimeout;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.NettyView;
import io.grpc.Attributes;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to an endpoint at one of its addresses. It ends with a connection to an
 * identified member, or with a failure.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class AddressAttempt {
  /**
   * The timeout of the attempt, including the first probe, and of each later status probe. A peer
   * that exceeds it accepts connections but does not respond.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  static final Status CONNECTION_LOST = Status.UNAVAILABLE.withDescription("connection lost");
  static final Status NOT_ANSWERED =
      Status.UNAVAILABLE.withDescription(
          "no response from the server within " + TIMEOUT.toSeconds() + " s");

  private final EndpointConnector connector;
  private final BalancerContext context;
  private final ConnectAttempt owner;
  private final EndpointConnection connection;
  private final ConnectTimeout timeout;
  private long probeStartNanos;
  private boolean isUp; // the member may not be identified yet
  private boolean isOver;
  private boolean isInPlace; // the connector uses the connection

  AddressAttempt(
      EndpointConnector connector,
      SocketAddress address,
      BalancerContext context,
      ConnectAttempt owner) {
    this.connector = connector;
    this.context = context;
    this.owner = owner;
    Endpoint endpoint = connector.endpoint();
    NettyView netty = new NettyView();
    Subchannel subchannel = subchannel(endpoint, address, netty);
    this.connection =
        context
            .livenessMonitor()
            .newConnection(
                endpoint, subchannel, netty, connector::unresponsive, connector::streamFreed);
    this.timeout = new ConnectTimeout(context.timers(), netty, TIMEOUT, () -> fail(NOT_ANSWERED));
    subchannel.start(this::changed);
  }

  private Subchannel subchannel(Endpoint endpoint, SocketAddress address, NettyView netty) {
    Attributes attributes =
        netty
            .addTo(Attributes.newBuilder())
            .set(ProxyHandshake.TARGET, endpoint)
            .set(
                EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE,
                context.channel().authority(endpoint))
            .build();
    return context
        .helper()
        .createSubchannel(
            CreateSubchannelArgs.newBuilder()
                .setAddresses(new EquivalentAddressGroup(address, attributes))
                .addOption(LoadBalancer.DISABLE_SUBCHANNEL_RECONNECT_KEY, true)
                .build());
  }

  EndpointConnection connection() {
    return connection;
  }

  void start() {
    timeout.start();
    connection.connect();
  }

  private void changed(ConnectivityStateInfo change) {
    switch (change.getState()) {
      case READY -> identifyMember();
      case TRANSIENT_FAILURE -> broken(change.getStatus());
      case IDLE -> { // the connection is closed, or the server sent GOAWAY
        if (isUp) {
          broken(CONNECTION_LOST);
        }
      }
      case CONNECTING, SHUTDOWN -> {}
    }
  }

  private void broken(Status why) {
    if (isInPlace) {
      connector.lost(connection);
    } else {
      fail(why);
    }
  }

  /** Requests the identity of the member. The timeout of the attempt includes this probe. */
  private void identifyMember() {
    isUp = true;
    if (!isOver) {
      probeStartNanos = context.scheduler().nanoTime();
      context
          .probes()
          .status(
              connection,
              TIMEOUT,
              (said, status) ->
                  context.synchronization().execute(() -> memberIdentified(said, status)));
    }
  }

  private void memberIdentified(@Nullable MemberReport said, Status status) {
    if (isOver) {
      return;
    }
    Duration took = context.scheduler().since(probeStartNanos);
    if (said != null) {
      timeout.cancel(); // the member has responded, but may have to wait for others
      context
          .admission()
          .check(
              connector.endpoint(),
              said,
              mismatch -> {
                if (mismatch == null) {
                  succeed(said, took);
                } else {
                  fail(mismatch.toStatus());
                }
              });
    } else if (FailureReason.isForeign(status)) {
      fail(status);
    } else if (took.compareTo(TIMEOUT) >= 0) {
      fail(NOT_ANSWERED); // the probe's own deadline, which counts all time, came first
    } else {
      succeed(null, took); // a gRPC server that does not report its identity, such as a proxy
    }
  }

  private void succeed(@Nullable MemberReport said, Duration probeTime) {
    if (!isOver) {
      end();
      isInPlace = true;
      connection.becomeReady(probeTime);
      owner.connected(this, said);
    }
  }

  private void fail(Status why) {
    if (!isOver) {
      cancel(why);
      owner.failed(this, why);
    }
  }

  /** Cancels the attempt. */
  void cancel(Status why) {
    end();
    connection.drain(why);
  }

  private void end() {
    isOver = true;
    timeout.cancel();
  }
}
