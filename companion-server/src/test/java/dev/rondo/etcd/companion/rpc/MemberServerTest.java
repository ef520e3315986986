package dev.rondo.etcd.companion.rpc;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.Silence.readUntilSilence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.ServerLoops;
import dev.rondo.etcd.testing.SystemTexts;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import io.grpc.Channel;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberServerTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
  private static final int SILENCE_MILLIS = 300;

  private static final ByteString PING =
      ByteString.copyFrom(new byte[] {0, 0, 8, 6, 0, 0, 0, 0, 0})
          .concat(ByteString.copyFromUtf8("pingpong"));

  /** How a client of HTTP/2 begins, with empty settings and a ping. */
  private static final byte[] PREFACE_AND_PING =
      ByteString.copyFromUtf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
          .concat(ByteString.copyFrom(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0}))
          .concat(PING)
          .toByteArray();

  @AutoClose private TestServer ours;

  @BeforeEach
  void start() {
    ours = TestServer.start();
  }

  @Test
  void holdsCallsWhilePausedAndAnswersThemAfterwards() throws Exception {
    var channel = ours.client();
    put(channel).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    ours.server.pause();
    var held = put(channel);
    assertSilent(held);
    assertThat(ours.services.requests).hasSize(1);
    ours.server.resume();

    held.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void holdsResponsesToCallsReceivedBeforeThePause() throws Exception {
    var answer = new CompletableFuture<PutResponse>();
    ours.services.puts = request -> answer;
    var channel = ours.client();
    var held = put(channel);
    await().until(() -> !ours.services.requests.isEmpty());

    ours.server.pause();
    answer.complete(PutResponse.getDefaultInstance());
    assertSilent(held);
    ours.server.resume();

    held.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void acceptsConnectionsButSendsNothingWhilePaused() throws Exception {
    ours.server.pause();
    var socket = ours.socket();
    socket.getOutputStream().write(PREFACE_AND_PING);
    var channel = ours.client();
    var held = put(channel);
    assertThat(readUntilSilence(socket)).isEmpty();
    assertSilent(held);

    ours.server.resume();

    awaitPong(socket.getInputStream());
    held.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void answersNoPingWhilePaused() throws Exception {
    var socket = ours.socket();
    socket.getOutputStream().write(PREFACE_AND_PING);
    awaitPong(socket.getInputStream());

    ours.server.pause();
    socket.getOutputStream().write(PING.toByteArray());

    assertThat(readUntilSilence(socket)).isEmpty();
    ours.server.resume();
    awaitPong(socket.getInputStream());
  }

  @Test
  void noticesAfterAPauseThatAClientHasGone() throws Exception {
    var never = new CompletableFuture<PutResponse>();
    ours.services.puts = request -> never;
    var channel = ours.client();
    var unused = put(channel);
    await().until(() -> !ours.services.requests.isEmpty());

    ours.server.pause();
    channel.shutdownNow().awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(never).isNotDone();
    ours.server.resume();

    await().untilAsserted(() -> assertThat(never).isCancelled());
  }

  @Test
  void resetsOpenConnectionsAndRefusesNewOnesWhenKilled() throws Exception {
    killAndCheck();
  }

  @Test
  void resetsOpenConnectionsAndRefusesNewOnesWhenKilledWhilePaused() throws Exception {
    ours.server.pause();

    killAndCheck();
  }

  private void killAndCheck() throws Exception {
    var socket = ours.socket();

    ours.server.kill();

    assertThatThrownBy(() -> socket.getInputStream().readAllBytes())
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
    assertThatThrownBy(ours::socket).isInstanceOf(ConnectException.class);
  }

  @Test
  void failsCallsWhenKilled() {
    ours.services.puts = request -> new CompletableFuture<>();
    var call = put(ours.client());
    await().until(() -> !ours.services.requests.isEmpty());

    ours.server.kill();

    assertThatThrownBy(() -> call.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void keepsItsPortAcrossManyRestarts() throws Exception {
    int port = ours.port();

    for (int life = 0; life < 50; life++) {
      if (life % 2 == 0) {
        ours.server.kill();
      } else {
        ours.server.stop(Duration.ofSeconds(1));
      }
      assertThatThrownBy(ours::socket).isInstanceOf(ConnectException.class);
      ours.begin();
      put(ours.client()).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    assertThat(ours.port()).isEqualTo(port);
  }

  @Test
  void keepsItsPortReservedWhileItIsDown() throws Exception {
    ours.server.kill();

    try (var other = new ServerSocket()) {
      other.setReuseAddress(false);
      assertThatThrownBy(() -> other.bind(ours.server.address()))
          .isInstanceOf(SocketException.class);
    }
  }

  @Test
  void stopWaitsForInFlightCalls() throws Exception {
    var answer = new CompletableFuture<PutResponse>();
    ours.services.puts = request -> answer;
    var call = put(ours.client());
    await().until(() -> !ours.services.requests.isEmpty());

    var stopping = CompletableFuture.runAsync(() -> ours.server.stop(Duration.ofMinutes(1)));
    // An open socket would delay the stop too.
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> ours.socket().close())
                    .isInstanceOf(ConnectException.class));
    answer.complete(PutResponse.getDefaultInstance());

    call.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    stopping.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void stopFailsInFlightCallsAfterTheGracePeriod() throws Exception {
    ours.services.puts = request -> new CompletableFuture<>();
    var call = put(ours.client());
    await().until(() -> !ours.services.requests.isEmpty());

    ours.server.stop(Duration.ofMillis(100));

    assertThatThrownBy(() -> call.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void reportsAPortThatIsInUse() throws Exception {
    var loops = ServerLoops.of(1);
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var taken = new InetSocketAddress(other.getInetAddress(), other.getLocalPort());

      assertThatThrownBy(() -> new MemberServer(taken, Optional.empty(), loops, Runnable::run))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage(
              "cannot listen on localhost:%d: %s"
                      .formatted(other.getLocalPort(), SystemTexts.ADDRESS_IN_USE)
                  + "; free the port, or choose another address or port (0 means any free "
                  + "port)");
    } finally {
      loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void rejectsPauseAndResumeAfterAKill() {
    ours.server.kill();
    ours.server.kill();
    var dead = "the server at 127.0.0.1:" + ours.port() + " is not running";

    assertThatThrownBy(ours.server::pause).hasMessage(dead);
    assertThatThrownBy(ours.server::resume).hasMessage(dead);
    assertThatCode(() -> ours.server.stop(Duration.ZERO)).doesNotThrowAnyException();
  }

  @Test
  void rejectsAStartWhileRunning() {
    assertThatThrownBy(() -> ours.begin())
        .hasMessage("the server at 127.0.0.1:" + ours.port() + " is already running");
  }

  private static ListenableFuture<PutResponse> put(Channel channel) {
    return KVGrpc.newFutureStub(channel).put(PUT);
  }

  private static void assertSilent(ListenableFuture<?> call) {
    assertThatThrownBy(() -> call.get(SILENCE_MILLIS, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  /** Reads until the answer to the ping, which comes after the settings. */
  private static void awaitPong(InputStream input) throws Exception {
    var seen = new StringBuilder();
    while (seen.indexOf("pingpong") < 0) {
      int next = input.read();
      assertThat(next).as("after %s", seen).isNotNegative();
      seen.append((char) next);
    }
  }
}
