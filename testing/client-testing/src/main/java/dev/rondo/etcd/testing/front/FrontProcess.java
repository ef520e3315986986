package dev.rondo.etcd.testing.front;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;

import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.ShutdownHook;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The process of a balancer, with a free port of 127.0.0.1 and a folder for its files. */
final class FrontProcess implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final String name;
  private final String scheme;
  private final TemporaryFolder folder;
  private final int port = Ports.take();
  private @Nullable Process process; // guarded by this
  private boolean closed; // guarded by this

  FrontProcess(String name, EtcdCluster cluster) {
    this.name = name;
    this.scheme = scheme(cluster);
    this.folder = TemporaryFolder.create(name);
    ShutdownHook.close(this);
  }

  static String scheme(EtcdCluster cluster) {
    return cluster.certificates().isPresent() ? "https" : "http";
  }

  /** Returns {@code host:port} of each member. */
  static List<String> authorities(EtcdCluster cluster) {
    return cluster.endpoints().stream().map(url -> URI.create(url).getAuthority()).toList();
  }

  String authority() {
    return HOST + ":" + port;
  }

  String endpoint() {
    return scheme + "://" + authority();
  }

  String folder() {
    return folder.path().toString();
  }

  /** Writes the configuration file, and returns its path. */
  String configure(String text) {
    return write(name + ".conf", text);
  }

  /** Writes a file into the folder, and returns its path. */
  String write(String fileName, String text) {
    Path file = folder.path().resolve(fileName);
    try {
      return Files.writeString(file, text).toString();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  /**
   * Starts the process, and returns once it has accepted a connection.
   *
   * @throws IllegalStateException with its output, if it ends instead
   */
  synchronized void start(List<String> command) {
    Path log = folder.path().resolve(name + ".log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    try {
      Process started = builder.start();
      process = started;
      Polling.await(name + " listening", PATIENCE, () -> !started.isAlive() || isListening());
      if (!started.isAlive()) {
        throw new IllegalStateException(name + " has ended: " + Files.readString(log));
      }
    } catch (IOException e) {
      close();
      throw new UncheckedIOException("cannot start " + name, e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private boolean isListening() throws IOException {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), port), PATIENCE_MILLIS);
      return true;
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
    Ports.release(port);
    folder.close();
    ShutdownHook.forget(this);
  }

  @Override
  public String toString() {
    return name + " at " + endpoint();
  }
}
