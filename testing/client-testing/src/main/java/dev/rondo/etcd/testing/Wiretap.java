package dev.rondo.etcd.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/** Forwards TCP connections to a port on the loopback address, and records what clients send. */
public final class Wiretap implements AutoCloseable {
  private final int port = Ports.take();
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final Queue<ByteArrayOutputStream> sent = new ConcurrentLinkedQueue<>(); // by connection

  private Wiretap(int targetPort) {
    try {
      listener = new ServerSocket(port, 100, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on port " + port, e);
    }
    threads.execute(() -> acceptAll(targetPort));
  }

  /** Starts a wiretap in front of the server that listens on this port. */
  public static Wiretap before(int targetPort) {
    return new Wiretap(targetPort);
  }

  /** Returns the port that the wiretap listens on. */
  public int port() {
    return port;
  }

  /** Returns all bytes that clients have sent so far, as one character for each byte. */
  public String sent() {
    return sent.stream().map(bytes -> bytes.toString(ISO_8859_1)).collect(Collectors.joining());
  }

  private void acceptAll(int targetPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket();
        sockets.add(client);
        sockets.add(server);
        server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
        var recorded = new ByteArrayOutputStream();
        sent.add(recorded);
        threads.execute(() -> copy(client, server, recorded));
        threads.execute(() -> copy(server, client, OutputStream.nullOutputStream()));
      }
    } catch (IOException e) {
      // The wiretap or its server has been closed.
    } finally {
      threads.shutdown();
      sockets.forEach(Wiretap::close);
    }
  }

  private static void copy(Socket from, Socket to, OutputStream record) {
    byte[] buffer = new byte[8192];
    try (from;
        to) {
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        record.write(buffer, 0, count);
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() {
    close(listener);
    Ports.release(port);
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
