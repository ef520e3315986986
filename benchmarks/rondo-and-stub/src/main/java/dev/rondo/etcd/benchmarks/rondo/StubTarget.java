package dev.rondo.etcd.benchmarks.rondo;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.benchmarks.cost.CostWorker;
import dev.rondo.etcd.benchmarks.cost.Sample;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The generated stubs, with Rondo's default timeout. Async responses are handled on the event loop,
 * where applications must not block, so this is the least that a call over gRPC can cost.
 */
public final class StubTarget implements Target {
  private static final long DEADLINE_SECONDS = 10;

  private final ByteString key = ByteString.copyFrom(Sample.key());
  private final ByteString value = ByteString.copyFrom(Sample.value());
  private final KVGrpc.KVBlockingStub blocking;
  private final KVGrpc.KVFutureStub async;

  private StubTarget(ManagedChannelBuilder<?> builder) {
    ManagedChannel channel = builder.usePlaintext().build();
    blocking = KVGrpc.newBlockingStub(channel);
    async = KVGrpc.newFutureStub(channel);
  }

  /** Returns stubs whose async responses are handled on threads of gRPC's pool, its default. */
  static StubTarget withThreads(int port) {
    return new StubTarget(ManagedChannelBuilder.forAddress("127.0.0.1", port));
  }

  public static void main(String[] arguments) {
    CostWorker.serve(
        arguments,
        port ->
            new StubTarget(ManagedChannelBuilder.forAddress("127.0.0.1", port).directExecutor()));
  }

  @Override
  public int get() {
    return valueSize(
        blocking.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).range(getRequest()));
  }

  @Override
  public void put() {
    var unused = blocking.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).put(putRequest());
  }

  @Override
  public void get(CompletionListener completionListener) {
    Futures.addCallback(
        async.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).range(getRequest()),
        new Reporting<>(completionListener, StubTarget::valueSize),
        MoreExecutors.directExecutor());
  }

  @Override
  public void put(CompletionListener completionListener) {
    Futures.addCallback(
        async.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).put(putRequest()),
        new Reporting<>(completionListener, response -> 0),
        MoreExecutors.directExecutor());
  }

  private RangeRequest getRequest() {
    return RangeRequest.newBuilder().setKey(key).build();
  }

  private PutRequest putRequest() {
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }

  private static int valueSize(RangeResponse response) {
    return response.getKvs(0).getValue().size();
  }

  /** Notifies the load generator when a call has ended. */
  private record Reporting<R>(CompletionListener ending, ToIntFunction<R> size)
      implements FutureCallback<R> {
    @Override
    public void onSuccess(@Nullable R response) {
      ending.ended(size.applyAsInt(Objects.requireNonNull(response)), null);
    }

    @Override
    public void onFailure(Throwable failure) {
      ending.ended(0, failure);
    }
  }
}
