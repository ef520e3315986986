package dev.rondo.etcd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** What the operating system says about failures of sockets, in the language of this process. */
public final class SystemTexts {
  /** In English, "Connection refused". */
  public static final String CONNECTION_REFUSED = connectToOwnClosedPort();

  /** In English, "Address already in use". */
  public static final String ADDRESS_IN_USE = listenTwice();

  private SystemTexts() {}

  private static String connectToOwnClosedPort() {
    int port = Ports.take();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      throw new IllegalStateException("connected, though nothing listens: " + socket);
    } catch (ConnectException e) {
      return String.valueOf(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Ports.release(port);
    }
  }

  private static String listenTwice() {
    try (var first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var second = new ServerSocket(first.getLocalPort(), 1, first.getInetAddress())) {
      throw new IllegalStateException("listens twice: " + second);
    } catch (BindException e) {
      return String.valueOf(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
