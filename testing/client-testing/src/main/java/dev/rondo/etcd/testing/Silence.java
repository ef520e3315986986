package dev.rondo.etcd.testing;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Lets a test see that nothing arrives, without making its later reads impatient. */
public final class Silence {
  private static final Duration SHORT = Duration.ofMillis(300);

  private Silence() {}

  /**
   * Returns what arrives before a short silence. That proves no progress of the other side, which
   * may not have run at all meanwhile.
   *
   * @throws EOFException if the other side closes the connection
   */
  public static byte[] readUntilSilence(Socket socket) throws IOException {
    return readUntilSilence(socket, SHORT);
  }

  /** Returns what arrives before a silence of this length. */
  public static byte[] readUntilSilence(Socket socket, Duration length) throws IOException {
    var received = new ByteArrayOutputStream();
    int timeout = socket.getSoTimeout();
    socket.setSoTimeout((int) length.toMillis());
    try {
      socket.getInputStream().transferTo(received);
      throw new EOFException("closed after " + received.size() + " bytes");
    } catch (SocketTimeoutException silence) {
      return received.toByteArray();
    } finally {
      socket.setSoTimeout(timeout);
    }
  }
}
