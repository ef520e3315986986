package dev.rondo.etcd.testing.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.etcd.testing.Polling;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The address on which a real etcd listens for the other members, or its proxy for clients. */
record PeerPort(InetSocketAddress address) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int QUICK_MILLIS = 200;

  /**
   * Waits until the member serves its peers or has ended. Members that start earlier would wait a
   * second for a peer that listens but does not serve yet.
   */
  void awaitServing(String name, BooleanSupplier isRunning) {
    Polling.await(
        name + " serving others", TIMEOUT, () -> !isRunning.getAsBoolean() || isServing());
  }

  private boolean isServing() throws IOException {
    try (var socket = new Socket()) {
      socket.setSoTimeout(QUICK_MILLIS);
      socket.connect(address, QUICK_MILLIS);
      socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return socket.getInputStream().read() >= 0;
    }
  }
}
