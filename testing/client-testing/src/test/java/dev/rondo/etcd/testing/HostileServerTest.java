package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static dev.rondo.etcd.testing.Silence.readUntilSilence;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class HostileServerTest {
  @Test
  void respondsWithPlainHttp() throws IOException {
    try (var server = HostileServer.plainHttp();
        var socket = connect(server)) {
      assertThat(new String(socket.getInputStream().readNBytes(24), US_ASCII))
          .isEqualTo("HTTP/1.1 400 Bad Request");
    }
  }

  @Test
  void sendsRandomBytes() throws IOException {
    try (var server = HostileServer.randomBytes();
        var socket = connect(server)) {
      assertThat(socket.getInputStream().readNBytes(1024)).hasSize(1024);
    }
  }

  @Test
  void acceptsAConnectionButSendsNothing() throws IOException {
    try (var server = HostileServer.silent();
        var socket = connect(server)) {
      await().until(() -> server.accepted() == 1);

      assertThat(readUntilSilence(socket)).isEmpty();
    }
  }

  @Test
  void closesAnAcceptedConnection() throws IOException {
    try (var server = HostileServer.closing();
        var socket = connect(server)) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void closesItsPort() {
    var server = HostileServer.silent();

    server.close();

    assertThatThrownBy(() -> connect(server)).isInstanceOf(ConnectException.class);
  }

  private static Socket connect(HostileServer server) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }
}
