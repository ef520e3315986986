package dev.rondo.etcd.integration;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.ClientInterceptor;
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

/** Calls one member through the plain stubs, without a client that retries or sets headers. */
public final class RawMember implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final ManagedChannel channel;

  public RawMember(EtcdMember member) {
    URI url = URI.create(member.endpoint());
    channel = NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build();
  }

  public KVGrpc.KVBlockingStub kv(Duration deadline) {
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns a stub as {@link #kv} does. The member rejects its calls immediately while it has no
   * leader.
   */
  public KVGrpc.KVBlockingStub kvUnderLeader(Duration deadline) {
    return kv(deadline).withInterceptors(requireLeader());
  }

  private static ClientInterceptor requireLeader() {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  public LeaseGrpc.LeaseBlockingStub leases(Duration deadline) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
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

  /** Reads the value that this member has itself, which may be stale. */
  public String stale(String key, Duration deadline) {
    RangeRequest request = get(key).toBuilder().setSerializable(true).build();
    return kv(deadline).range(request).getKvs(0).getValue().toStringUtf8();
  }

  /** Watches a key until the member has no leader. */
  public RawWatch watchUnderLeader(String key) {
    RawWatch rawWatch = new RawWatch();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel).withInterceptors(requireLeader()).watch(rawWatch);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
            .build());
    return rawWatch;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** The creation and the end of a watch. */
  public static final class RawWatch implements StreamObserver<WatchResponse> {
    private final CompletableFuture<Boolean> created = new CompletableFuture<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    public CompletableFuture<Boolean> created() {
      return created;
    }

    public CompletableFuture<Status> end() {
      return end;
    }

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
  }
}
