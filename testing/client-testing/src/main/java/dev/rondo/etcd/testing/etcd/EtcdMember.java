package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.wire.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One member of an {@link EtcdCluster}.
 *
 * <p>Thread-safe, but only one thread at a time may start and end the same member.
 */
public final class EtcdMember {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final EtcdCluster cluster;
  private final String name;
  private final String endpoint;
  private final String directEndpoint;
  private final MemberAddress address;
  private final EtcdRunner runner;
  private final Optional<TcpProxy> proxy;
  private final Path log;
  private final AtomicReference<@Nullable Throttle> throttle = new AtomicReference<>();
  private volatile boolean down = true; // on purpose, so the cluster does not wait for it

  EtcdMember(
      EtcdCluster cluster,
      String name,
      String scheme,
      MemberAddress address,
      EtcdRunner runner,
      Optional<TcpProxy> proxy,
      Path log) {
    this.cluster = cluster;
    this.name = name;
    this.directEndpoint = address.clientUrl(scheme);
    this.endpoint = proxy.map(way -> scheme + "://" + way.authority()).orElse(directEndpoint);
    this.address = address;
    this.runner = runner;
    this.proxy = proxy;
    this.log = log;
  }

  /** Returns the client URL, which is that of the proxy if there is one. */
  public String endpoint() {
    return endpoint;
  }

  /** Returns the client URL of etcd itself, without the proxy. */
  public String directEndpoint() {
    return directEndpoint;
  }

  /** Returns the peer URL. */
  public String peerUrl() {
    return address.peerUrl();
  }

  /** Returns the name, such as {@code m0}. */
  public String name() {
    return name;
  }

  /** Requests the ID of the member. */
  public long id() {
    return status().getHeader().getMemberId();
  }

  /** Requests the status of the member. */
  public StatusResponse status() {
    return cluster.probe().status(this, StatusProbe.SINGLE_TIMEOUT);
  }

  /** Kills the process, like a power failure, and returns once it has ended. */
  public void kill() {
    unthrottle();
    down = true;
    runner.kill();
  }

  /**
   * Terminates the process gracefully, so that a leader transfers its leadership first, and returns
   * once it has ended.
   */
  public void stop() {
    unthrottle();
    down = true;
    runner.stop();
  }

  /** Freezes the process: connections stay open, and requests get no response. */
  public void pause() {
    unthrottle();
    down = true;
    runner.pause();
  }

  /** Resumes a frozen process. */
  public void resume() {
    runner.resume();
    down = false;
  }

  /**
   * Lets the process run for only {@code running} of every {@code period}, like a container at its
   * CPU limit. It begins with the frozen part. The fault lasts until {@link #unthrottle}, or until
   * the member is killed, stopped or paused.
   */
  public void throttle(Duration running, Duration period) {
    unthrottle();
    throttle.set(Throttle.start(name, runner, running, period));
  }

  /** Ends {@link #throttle}, and returns once the process runs. Has no effect without it. */
  public void unthrottle() {
    var ending = throttle.getAndSet(null);
    if (ending != null) {
      ending.close();
    }
  }

  /**
   * Starts the process with its existing data, and kills it before if it is running. Does not wait
   * until it is ready.
   */
  public void restart() {
    kill();
    start();
  }

  /** As {@link #restart}, but with another version of etcd. Both must be local processes. */
  public void restartAs(EtcdBackend version) {
    ((EtcdProcess) runner).setExecutable(version.executable());
    restart();
  }

  /** Returns the process of a member that runs as a local one. */
  public ProcessHandle process() {
    return ((EtcdProcess) runner).handle();
  }

  /** Returns the file with the keys and values of a member that runs as a local process. */
  public Path storeFile() {
    Path clusterFolder = Objects.requireNonNull(log.getParent());
    return ProcessLauncher.data(clusterFolder, name).resolve("member/snap/db");
  }

  /** Requests the metrics of the member, in the format of Prometheus. */
  public String metrics() {
    return cluster.probe().metrics(this);
  }

  void start() {
    runner.start();
    down = false;
  }

  /** Waits up to 30 seconds until the member serves clients and has a leader. */
  public void awaitReady() {
    awaitReady(DEFAULT_TIMEOUT);
  }

  /** Waits until the member serves clients and has a leader. */
  public void awaitReady(Duration atMost) {
    Polling.await(
        name + " ready",
        atMost,
        () -> cluster.probe().status(this, StatusProbe.POLL_TIMEOUT).getLeader() != 0);
  }

  /**
   * Returns whether the member responds to a linearizable read within a second. The read uses a new
   * connection without the proxy, so it does not depend on existing connections.
   */
  public boolean isServing() {
    return cluster.probe().isServing(this);
  }

  /** Waits up to 30 seconds until this voter has applied all that was committed before. */
  public void awaitApplied() {
    Polling.await("a linearizable read at " + name, DEFAULT_TIMEOUT, this::isServing);
  }

  /** Returns whether the process is running or frozen. */
  public boolean isRunning() {
    return runner.isRunning();
  }

  /** Returns whether the process was killed, stopped or paused on purpose. */
  boolean isDown() {
    return down;
  }

  /**
   * Returns the proxy for the clients of this member.
   *
   * @throws IllegalStateException if the cluster was started without proxies
   */
  public TcpProxy proxy() {
    return proxy.orElseThrow(
        () -> new IllegalStateException("start the cluster with proxied() first"));
  }

  /**
   * Disconnects this member from all others in both directions. Clients can still reach it. Returns
   * immediately; the other members notice within an election timeout.
   */
  public void isolate() {
    for (var other : cluster.others(this)) {
      cluster.link(this, other).cut();
      cluster.link(other, this).cut();
    }
  }

  /**
   * Adds {@code roundTrip} to each exchange with a client, half in each direction. Zero ends the
   * fault. Requests do not wait for each other.
   *
   * @throws IllegalStateException if the cluster was started without proxies
   */
  public void delayClients(Duration roundTrip) {
    proxy().delay(roundTrip.dividedBy(2));
  }

  /**
   * Adds {@code roundTrip} to each exchange with another member, half in each direction. Zero ends
   * the fault, and so does {@link #heal}. The link to the clients stays quick.
   *
   * @throws IllegalStateException unless the cluster is {@link EtcdClusterBuilder#partitionable}
   */
  public void delayPeers(Duration roundTrip) {
    for (var other : cluster.others(this)) {
      cluster.link(this, other).delay(roundTrip.dividedBy(2));
      cluster.link(other, this).delay(roundTrip.dividedBy(2));
    }
  }

  /** Heals all links of this member, in both directions. */
  public void heal() {
    for (var other : cluster.others(this)) {
      cluster.link(this, other).heal();
      cluster.link(other, this).heal();
    }
  }

  /** Runs {@code etcdctl} with this member only; see {@link EtcdCluster#etcdctl}. */
  public String etcdctl(String... arguments) {
    return cluster.etcdctl(List.of(this), arguments);
  }

  /** Returns the log file of the process. */
  public Path log() {
    return log;
  }

  boolean hasLogged(String text) {
    try {
      return Files.exists(log) && Files.readString(log).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + log, e);
    }
  }

  MemberAddress address() {
    return address;
  }

  EtcdRunner runner() {
    return runner;
  }

  void close() {
    down = true;
    Closing.all(
        List.of(
            this::unthrottle,
            runner::close,
            () -> proxy.ifPresent(TcpProxy::close),
            address::release));
  }

  @Override
  public String toString() {
    return name + " at " + endpoint;
  }
}
