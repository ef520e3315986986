package dev.rondo.etcd.companion.rpc;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what services see of clients of the gateway. */
class MemberServerHttpTest {
  private static final int MIB = 1024 * 1024;
  private static final String PUT = "POST /v3/kv/put HTTP/1.1\r\n\r\n";
  private static final String WATCH = "POST /v3/watch HTTP/1.1\r\nAuthorization: abc.7\r\n\r\n";

  /** More than the buffers of two sockets hold. */
  private static final int BUFFERED_MIB = 48;

  @AutoClose private final TestServer ours = TestServer.start();
  private final EndlessWatch watch = new EndlessWatch();

  @BeforeEach
  void addTheWatch() {
    ours.server.kill();
    ours.begin(
        () ->
            ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                .addMethod(WatchGrpc.getWatchMethod(), watch)
                .build());
  }

  @Test
  void passesTheAuthorizationHeaderAsTheToken() throws Exception {
    send(WATCH);

    assertThat(watch.token.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("abc.7");
  }

  @Test
  void pausesAStreamWhileItsClientDoesNotReadAndCancelsItOnDisconnect() throws Exception {
    var socket = send(WATCH);

    serveOthers();

    assertThat(watch.sentMib).hasValueLessThan(BUFFERED_MIB);
    socket.getInputStream().skipNBytes((watch.sentMib.get() + 2) * MIB);
    socket.close();
    assertThat(watch.cancelled.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void holdsRequestsWhileTheirClientDoesNotRead() throws Exception {
    var large = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[MIB]));
    var response = PutResponse.newBuilder().setPrevKv(large).build();
    ours.services.puts = request -> CompletableFuture.completedFuture(response);
    var socket = send(PUT.repeat(2 * BUFFERED_MIB));

    serveOthers();

    long served = ours.services.requests.stream().filter(PutRequest.class::isInstance).count();
    assertThat(served).isLessThan(BUFFERED_MIB);
    socket.getInputStream().skipNBytes(2 * (served + 1) * MIB);
  }

  @Test
  void completesAResponseWhenItStopsGracefully() throws Exception {
    var idle = send("POST /v3/kv/range HTTP/1.1\r\n\r\n");
    var response = new CompletableFuture<PutResponse>();
    ours.services.puts = request -> response;
    var busy = send(PUT);
    await().until(() -> ours.services.requests.size() == 2);

    var stopped = CompletableFuture.runAsync(() -> ours.server.stop(Duration.ofMinutes(1)));
    assertThat(idle.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.1 200");
    response.complete(PutResponse.getDefaultInstance());

    assertThat(busy.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.1 200");
    stopped.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Takes both event loops through many rounds. */
  private void serveOthers() throws IOException {
    for (int i = 0; i < 200; i++) {
      assertThat(send("POST /v3/kv/range HTTP/1.0\r\n\r\n").getInputStream())
          .asString(US_ASCII)
          .startsWith("HTTP/1.1 200");
    }
  }

  private Socket send(String request) throws IOException {
    var socket = ours.socket();
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  /** Sends whenever its call is ready. */
  private static final class EndlessWatch
      implements ServerCallHandler<WatchRequest, WatchResponse> {
    final CompletableFuture<String> token = new CompletableFuture<>();
    final CountDownLatch cancelled = new CountDownLatch(1);
    final AtomicLong sentMib = new AtomicLong();

    @Override
    public ServerCall.Listener<WatchRequest> startCall(
        ServerCall<WatchRequest, WatchResponse> call, Metadata headers) {
      token.complete(headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER)));
      return new ServerCall.Listener<>() {
        @Override
        public void onReady() {
          while (call.isReady()) {
            sentMib.incrementAndGet();
            call.sendMessage(WatchResponse.newBuilder().setCancelReason("x".repeat(MIB)).build());
          }
        }

        @Override
        public void onCancel() {
          cancelled.countDown();
        }
      };
    }
  }
}
