package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static dev.rondo.etcd.testing.Silence.readUntilSilence;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
  private final EchoServer echo = new EchoServer();
  private final TcpProxy bridge = TcpProxy.to("127.0.0.1", echo.port());

  @AfterEach
  void close() {
    bridge.close();
    echo.close();
  }

  @Test
  void forwardsBothWays() throws IOException {
    try (var socket = connect()) {
      assertThat(exchange(socket, "hello")).isEqualTo("hello");
      assertThat(bridge.connections()).isEqualTo(1);
      assertThat(bridge.accepted()).isEqualTo(1);
    }
    await().until(() -> bridge.connections() == 0);
  }

  @Test
  void forwardsMoreDataThanFitsInItsBuffer() throws Exception {
    var sent = new byte[20 * 1024 * 1024];
    sent[sent.length - 1] = 1;
    try (var socket = connect()) {
      var writer =
          new Thread(
              () -> {
                try {
                  socket.getOutputStream().write(sent);
                  socket.shutdownOutput();
                } catch (IOException e) {
                  throw new AssertionError(e);
                }
              });
      writer.start();

      assertThat(socket.getInputStream().readAllBytes()).isEqualTo(sent);
      writer.join();
    }
  }

  @Test
  void resetsConnectionsAndTakesNewOnesWhenCut() throws IOException {
    try (var socket = connect()) {
      exchange(socket, "hello");

      bridge.cut();

      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOf(SocketException.class)
          .hasMessageContaining("reset");
    }
    try (var socket = connect()) {
      assertThat(exchange(socket, "again")).isEqualTo("again");
    }
  }

  @Test
  void refusesUntilHealed() throws IOException {
    bridge.refuse();
    assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);

    bridge.heal();

    try (var socket = connect()) {
      assertThat(exchange(socket, "back")).isEqualTo("back");
    }
  }

  @Test
  void holdsDataInABlackHoleAndDeliversItWhenHealed() throws IOException {
    try (var old = connect()) {
      exchange(old, "hello");
      bridge.blackhole();
      try (var fresh = connect()) {
        await().until(() -> bridge.connections() == 2);
        for (var socket : new Socket[] {old, fresh}) {
          write(socket, "held");
          assertThat(readUntilSilence(socket)).isEmpty();
        }

        bridge.heal();

        assertThat(read(old, 4)).isEqualTo("held");
        assertThat(read(fresh, 4)).isEqualTo("held");
      }
    }
  }

  @Test
  void servesNewConnectionsAfterItForgotTheOldOnes() throws IOException {
    try (var old = connect()) {
      exchange(old, "hello");

      bridge.forget();

      write(old, "lost");
      assertThat(readUntilSilence(old)).isEmpty();
      try (var fresh = connect()) {
        assertThat(exchange(fresh, "found")).isEqualTo("found");
      }
    }
  }

  @Test
  @Measured
  void limitsTheBandwidth() throws IOException {
    try (var socket = connect()) {
      bridge.limit(1_000_000);
      long start = System.nanoTime();

      exchange(socket, "x".repeat(200_000)); // both ways at once, so it takes a fifth of a second

      Duration took = Duration.ofNanos(System.nanoTime() - start);
      assertThat(took).isGreaterThanOrEqualTo(Duration.ofMillis(150));
      Timed.check(() -> assertThat(took).isLessThanOrEqualTo(Duration.ofSeconds(2)));
      bridge.heal();
      assertThat(exchange(socket, "quick")).isEqualTo("quick");
    }
  }

  @Test
  void delaysEachWay() throws IOException {
    try (var socket = connect()) {
      bridge.delay(Duration.ofMillis(100));
      long start = System.nanoTime();

      exchange(socket, "slow");

      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }
  }

  @Test
  void listensOnAnyLoopbackAddressAndChangesItsTarget() throws IOException {
    int nobody = Ports.take();
    try (var other = TcpProxy.between("127.0.0.3", "127.0.0.1", nobody)) {
      assertThat(other.authority()).isEqualTo("127.0.0.3:" + other.port());
      try (var socket = connect(other)) {
        assertThatThrownBy(() -> exchange(socket, "lost")).isInstanceOf(SocketException.class);
      }

      other.retarget("127.0.0.1", echo.port());

      try (var socket = connect(other)) {
        assertThat(exchange(socket, "found")).isEqualTo("found");
      }
    }
    Ports.release(nobody);
  }

  @Test
  void endsItsThreadWhenClosed() {
    bridge.close();
    bridge.close();

    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .doesNotContain("tcp-bridge-" + bridge.port());
    assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
    assertThatThrownBy(bridge::cut).hasMessage("bridge 127.0.0.1:" + bridge.port() + " is closed");
  }

  private Socket connect() throws IOException {
    return connect(bridge);
  }

  private static Socket connect(TcpProxy bridge) throws IOException {
    var socket = new Socket();
    socket.connect(bridge.address());
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  private static String exchange(Socket socket, String text) throws IOException {
    write(socket, text);
    return read(socket, text.length());
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String read(Socket socket, int length) throws IOException {
    var bytes = socket.getInputStream().readNBytes(length);
    return new String(bytes, UTF_8);
  }
}
