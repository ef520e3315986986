package dev.rondo.etcd.integration;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Calls one member through the plain stubs, for calls that must not be retried or sent to another
 * member.
 */
public record WireMember(ManagedChannel connection, Channel channel) implements AutoCloseable {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  public static WireMember of(CompanionMember member) {
    return of(member.endpoint());
  }

  public static WireMember of(String endpoint) {
    var url = URI.create(endpoint);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    return new WireMember(channel, channel);
  }

  /** Returns a view whose calls the member rejects at once while it has no leader. */
  public WireMember requiringLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return new WireMember(
        connection,
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  public static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  public static RangeRequest get(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  public KVGrpc.KVBlockingStub kv() {
    return kv(PATIENCE);
  }

  public KVGrpc.KVBlockingStub kv(Duration deadline) {
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  public KVGrpc.KVFutureStub kvAsync() {
    return KVGrpc.newFutureStub(channel).withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  public LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  public ClusterGrpc.ClusterBlockingStub cluster() {
    return ClusterGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  public WatchGrpc.WatchStub watches() {
    return WatchGrpc.newStub(channel);
  }

  /** Watches a key, and returns the end of the stream once the watch is created. */
  public CompletableFuture<Status> watch(String key) {
    var created = new CompletableFuture<Boolean>();
    var end = new CompletableFuture<Status>();
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    watches()
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                created.complete(response.getCreated());
              }

              @Override
              public void onError(Throwable error) {
                end.complete(Status.fromThrowable(error));
              }

              @Override
              public void onCompleted() {
                end.complete(Status.OK);
              }
            })
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(created).succeedsWithin(PATIENCE).isEqualTo(true);
    return end;
  }

  /** Counts all keys that this member has, whether or not it is up to date. */
  public RangeResponse countLocally() {
    return kv().range(
            RangeRequest.newBuilder()
                .setKey(ZERO)
                .setRangeEnd(ZERO)
                .setCountOnly(true)
                .setSerializable(true)
                .build());
  }

  public int hash(long revision) {
    return maintenance().hashKV(HashKVRequest.newBuilder().setRevision(revision).build()).getHash();
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
