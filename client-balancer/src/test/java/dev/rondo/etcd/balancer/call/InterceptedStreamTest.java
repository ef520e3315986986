package dev.rondo.etcd.balancer.call;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a stream whose gRPC interceptor delivers the responses on its own thread. */
class InterceptedStreamTest implements StreamListener<LeaseKeepAliveResponse> {
  private static final Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
      Rpcs.Lease.KEEP_ALIVE.named("keep alive");
  private static final long REFUSED_ID = -1;

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final ExecutorService ofOwner = thread("owner");
  private final ExecutorService ofInterceptor = thread("interceptor");
  private final ScriptedServer server = ScriptedServer.start();
  private final Connection connection =
      Connection.builder()
          .endpoints(server.endpoint())
          .grpc(GrpcTuning.builder().interceptor(new OwnThread()).build())
          .build();

  private volatile boolean isInterceptorBroken;
  private final Set<String> threads = ConcurrentHashMap.newKeySet();
  private final List<Long> ids = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Optional<Code>> end = new CompletableFuture<>();

  private static ExecutorService thread(String name) {
    return Executors.newSingleThreadExecutor(task -> new Thread(task, name));
  }

  private final class OwnThread implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (isInterceptorBroken && method.equals(KEEP_ALIVE.method())) {
        throw new IllegalStateException("the interceptor is broken");
      }
      return next.newCall(method, options.withExecutor(ofInterceptor));
    }
  }

  @BeforeEach
  void echo() {
    server.on(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        (request, call) ->
            call.send(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build()));
  }

  @AfterEach
  void close() {
    connection.close();
    server.close();
    ofOwner.shutdown();
    ofInterceptor.shutdown();
  }

  @Override
  public void onReady() {
    threads.add(Thread.currentThread().getName());
  }

  @Override
  public void onMessage(LeaseKeepAliveResponse message) {
    threads.add(Thread.currentThread().getName());
    if (message.getID() == REFUSED_ID) {
      throw new IllegalStateException("thrown by the test");
    }
    ids.add(message.getID());
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    threads.add(Thread.currentThread().getName());
    end.complete(Optional.ofNullable(failure).map(EtcdException::code));
  }

  private void send(List<Long> renewals) {
    var stream = Calls.over(connection).open(KEEP_ALIVE, ofOwner, this);
    stream.request(renewals.size());
    renewals.forEach(id -> stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    stream.halfClose();
  }

  @Test
  void theListenerIsStillCalledOnTheExecutorOfItsStream() {
    List<Long> renewals = LongStream.range(0, 200).boxed().toList();

    send(renewals);

    assertThat(end).succeedsWithin(PATIENCE).isEqualTo(Optional.empty());
    assertThat(ids).isEqualTo(renewals);
    assertThat(threads).containsExactly("owner");
  }

  @Test
  void theFirstExceptionOfTheInterceptorIsLoggedWithItsStackTrace() {
    isInterceptorBroken = true;

    send(List.of(1L));
    send(List.of(2L));

    assertThat(end).succeedsWithin(PATIENCE).isEqualTo(Optional.of(Code.CANCELLED));
    assertThat(log.text())
        .containsOnlyOnce("a gRPC interceptor has thrown an exception")
        .contains("the interceptor is broken", "OwnThread.interceptCall");
  }

  @Test
  void aListenerThatThrowsStillEndsItsStream() {
    send(List.of(1L, REFUSED_ID, 2L));

    assertThat(end).succeedsWithin(PATIENCE).isEqualTo(Optional.of(Code.MALFORMED_RESPONSE));
    assertThat(ids).containsExactly(1L);
  }
}
