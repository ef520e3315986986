package dev.rondo.etcd.seeds.waiting;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A plain gRPC client that never gives up a connection or a call. It uses the same routes as Rondo
 * does by default: writes and lease renewals go to the leader, and reads go to all members in turn.
 */
final class WaitingClient implements AutoCloseable {
  private static final ByteString KEY = ByteString.copyFromUtf8("waiting");
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Short, so that the longest gap between renewals does not depend on when a fault begins. */
  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

  final SimulatedProcess process;
  private final SimulatedCluster cluster;
  private final List<ManagedChannel> channels = new ArrayList<>(); // one for each member
  private final ManagedChannel leader;
  private final ManagedChannel renewals; // separate, so that renewals do not affect calls
  private @Nullable String token;
  private int reads;
  private Duration renewedAt = Duration.ZERO;
  private Duration longestRenewalGap = Duration.ZERO;
  private boolean isClosed;

  WaitingClient(SimulatedCluster cluster, boolean logsIn) {
    this.cluster = cluster;
    this.process = cluster.newProcess();
    cluster.members().forEach(member -> channels.add(connect(member)));
    this.leader = channels.get(cluster.members().indexOf(cluster.leader()));
    this.renewals = connect(cluster.leader());
    if (logsIn) {
      var login = AuthenticateRequest.newBuilder().setName("shop").setPassword("password").build();
      token = cluster.await(call(leader, AuthGrpc.getAuthenticateMethod(), login)).getToken();
    }
    keepLease();
  }

  private ManagedChannel connect(SimulatedMember member) {
    return InProcessChannelBuilder.forAddress(process.link(member).accept())
        .directExecutor()
        .scheduledExecutorService(new Lane(cluster.loop(), process + " I/O", () -> false))
        .disableRetry()
        .build();
  }

  CompletableFuture<?> put() {
    return put(leader);
  }

  /**
   * Writes through every member, and completes when the slowest has answered. A client that spreads
   * its writes over the members may have that bad luck with any write.
   */
  CompletableFuture<?> putEverywhere() {
    return CompletableFuture.allOf(
        channels.stream().map(this::put).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> put(ManagedChannel member) {
    return call(member, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(KEY).build());
  }

  CompletableFuture<?> get() {
    ManagedChannel member = channels.get(reads++ % channels.size());
    return call(member, KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build());
  }

  /** Returns the longest time so far in which no lease renewal was confirmed. */
  Duration longestRenewalGap() {
    return Collections.max(List.of(longestRenewalGap, cluster.now().minus(renewedAt)));
  }

  private void keepLease() {
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(3_600).build();
    cluster.await(call(leader, LeaseGrpc.getLeaseGrantMethod(), grant));
    renewedAt = cluster.now();
    renewRegularly(
        start(renewals, LeaseGrpc.getLeaseKeepAliveMethod(), response -> renewed(), status -> {}));
  }

  private void renewRegularly(ClientCall<LeaseKeepAliveRequest, ?> stream) {
    if (!isClosed) {
      stream.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(1).build());
      process.after(RENEWAL_INTERVAL, () -> renewRegularly(stream));
    }
  }

  private void renewed() {
    longestRenewalGap = longestRenewalGap();
    renewedAt = cluster.now();
  }

  private <Q, R> CompletableFuture<R> call(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> result = new CompletableFuture<>();
    ClientCall<Q, R> call =
        start(
            channel,
            method,
            result::complete,
            status -> result.completeExceptionally(status.asException()));
    call.sendMessage(request);
    call.halfClose();
    return result;
  }

  private <Q, R> ClientCall<Q, R> start(
      ManagedChannel channel,
      MethodDescriptor<Q, R> method,
      Consumer<R> onMessage,
      Consumer<Status> onClose) {
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(TOKEN, token);
    }
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R message) {
            onMessage.accept(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            onClose.accept(status);
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    return call;
  }

  @Override
  public void close() {
    isClosed = true;
    channels.forEach(ManagedChannel::shutdownNow);
    renewals.shutdownNow();
  }
}
