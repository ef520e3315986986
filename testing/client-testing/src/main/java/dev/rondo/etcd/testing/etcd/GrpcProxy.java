package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.ShutdownHook;
import dev.rondo.etcd.testing.TemporaryFolder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/**
 * An {@code etcd grpc-proxy} in front of a cluster, from the same executable as the members.
 * Clients connect to it without TLS.
 *
 * <p>Thread-safe, but only one thread at a time may kill and restart it.
 */
public final class GrpcProxy implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String HOST = "127.0.0.1";

  private final int port;
  private final TemporaryFolder folder;
  private final EtcdProcess process;
  private final AtomicBoolean ended = new AtomicBoolean();

  private GrpcProxy(ProcessLauncher launcher, List<String> flags) {
    this.port = Ports.take();
    this.folder = TemporaryFolder.create("grpc-proxy");
    var command = new ArrayList<>(List.of(launcher.etcd().toString(), "grpc-proxy", "start"));
    command.add("--listen-addr=" + HOST + ":" + port);
    command.add("--advertise-client-url=" + HOST + ":" + port);
    command.add("--data-dir=" + folder.path().resolve("data"));
    command.addAll(flags);
    var address = new PeerPort(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    this.process =
        new EtcdProcess("grpc-proxy", command, folder.path().resolve("grpc-proxy.log"), address);
    ShutdownHook.close(this);
  }

  /** Starts a proxy that uses all members; see {@link #start(EtcdCluster, List, String...)}. */
  public static GrpcProxy start(EtcdCluster cluster, String... flags) {
    return start(cluster, cluster.members(), flags);
  }

  /**
   * Starts a proxy on a free port, and returns once it serves clients.
   *
   * @param members the members that it uses, by their {@linkplain EtcdMember#endpoint client URLs}
   * @param flags additional flags of {@code etcd grpc-proxy start}, such as {@code --cacert=…} for
   *     a cluster with TLS
   * @throws IllegalStateException if the cluster does not run from a local etcd executable, or if
   *     the proxy does not serve clients within 30 seconds; the message contains the path of its
   *     log, which is kept
   */
  public static GrpcProxy start(EtcdCluster cluster, List<EtcdMember> members, String... flags) {
    if (!(cluster.launcher() instanceof ProcessLauncher launcher)) {
      throw new IllegalStateException(
          "only a local etcd executable has a gRPC proxy, the cluster runs on "
              + cluster.launcher().kind());
    }
    var all = new ArrayList<String>();
    all.add(
        "--endpoints="
            + members.stream().map(EtcdMember::endpoint).collect(Collectors.joining(",")));
    all.addAll(List.of(flags));
    var proxy = new GrpcProxy(launcher, all);
    try {
      proxy.start();
      return proxy;
    } catch (RuntimeException e) {
      proxy.end();
      throw e;
    }
  }

  private void start() {
    process.start();
    var probe = new StatusProbe(Optional.empty());
    try {
      Polling.await(
          "gRPC proxy", TIMEOUT, () -> !process.isRunning() || probe.isServing(endpoint()));
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException("does not serve clients, see " + folder.path(), e);
    }
    if (!process.isRunning()) {
      throw new IllegalStateException("the gRPC proxy has ended, see " + folder.path());
    }
  }

  /** Returns the URL for clients, which stays the same after a restart. */
  public String endpoint() {
    return "http://" + HOST + ":" + port;
  }

  /** Kills the proxy, and returns once it has ended. */
  public void kill() {
    process.kill();
  }

  /** Kills the proxy if it is running, and starts it again. Returns once it serves clients. */
  public void restart() {
    kill();
    start();
  }

  /** Returns whether the proxy is running, which it is not after a crash. */
  public boolean isRunning() {
    return process.isRunning();
  }

  private void end() {
    if (!ended.getAndSet(true)) {
      process.close();
      Ports.release(port);
      ShutdownHook.forget(this);
    }
  }

  @Override
  public void close() {
    Closing.all(List.of(this::end, folder::close));
  }

  @Override
  public String toString() {
    return "gRPC proxy at " + endpoint();
  }
}
