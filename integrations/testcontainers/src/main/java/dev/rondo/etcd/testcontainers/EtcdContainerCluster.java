package dev.rondo.etcd.testcontainers;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster of real etcd, with a container for each member in a network of their own.
 *
 * <pre>{@code
 * try (var cluster = new EtcdContainerCluster("gcr.io/etcd-development/etcd:v3.5.21", 3)) {
 *   cluster.start();
 *   try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
 *     etcd.kv().put("orders/17", "paid");
 *     cluster.awaitLeader().kill();
 *     etcd.kv().get("orders/17");
 *   }
 * }
 * }</pre>
 *
 * <p>It may be a {@code @Container} field of a JUnit test. Use it from one thread at a time.
 */
public final class EtcdContainerCluster implements Startable {
  private final Network network;
  private final List<EtcdContainer> members;
  private boolean isStarted;

  /**
   * Describes a cluster. Nothing runs until {@link #start}.
   *
   * @param image has etcd 3.4 or newer as {@code /usr/local/bin/etcd}, like the official images
   * @param members at least 1; it takes 3 to outlast the loss of one
   */
  public EtcdContainerCluster(String image, int members) {
    this(DockerImageName.parse(Objects.requireNonNull(image, "image")), members);
  }

  /** Describes a cluster; see {@link #EtcdContainerCluster(String, int)}. */
  public EtcdContainerCluster(DockerImageName image, int members) {
    if (members < 1) {
      throw new IllegalArgumentException("members must be at least 1, but was " + members);
    }
    List<String> names = IntStream.range(0, members).mapToObj(index -> "etcd-" + index).toList();
    this.network = Network.newNetwork();
    this.members =
        names.stream()
            .map(name -> new EtcdContainer(image, name, names, HostPorts::choose))
            .map(member -> member.withNetwork(network).withNetworkAliases(member.name()))
            .toList();
  }

  /** Adds flags to the command line of each member; see {@link EtcdContainer#withFlags}. */
  public EtcdContainerCluster withFlags(String... flags) {
    members.forEach(member -> member.withFlags(flags));
    return this;
  }

  /** Sets how long to wait for a member to be healthy, and for a leader; 60 seconds by default. */
  public EtcdContainerCluster withStartupTimeout(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    members.forEach(member -> member.withStartupTimeout(timeout));
    return this;
  }

  /**
   * Starts all members and waits until they are healthy. If that fails, it removes them again. Does
   * nothing if the cluster was started.
   */
  @Override
  public void start() {
    if (isStarted) {
      return;
    }
    try {
      members.forEach(EtcdContainer::start);
      awaitHealthy();
      isStarted = true;
    } finally {
      if (!isStarted) {
        stop();
      }
    }
  }

  /**
   * Returns the {@linkplain EtcdContainer#endpoint endpoints} of all members, including those that
   * are down.
   *
   * @throws IllegalStateException if the cluster was not started, or a member was removed
   */
  public List<String> endpoints() {
    return members.stream().map(EtcdContainer::endpoint).toList();
  }

  /** Returns all members. Before {@link #start}, each can be given settings of its own. */
  public List<EtcdContainer> members() {
    return members;
  }

  /**
   * Returns the member with the name {@code etcd-<index>}.
   *
   * @param index counted from 0
   */
  public EtcdContainer member(int index) {
    if (index < 0 || index >= members.size()) {
      throw new IllegalArgumentException(
          "index must be between 0 and " + (members.size() - 1) + ", but was " + index);
    }
    return members.get(index);
  }

  /** Returns the network, in which other containers reach {@code http://etcd-0:2379} and so on. */
  public Network network() {
    return network;
  }

  /**
   * Waits until all members are {@linkplain EtcdContainer#awaitHealthy healthy}.
   *
   * @throws IllegalStateException if that takes too long, or if a member is paused or not running
   */
  public void awaitHealthy() {
    // The others might wait in vain for a member that is down, so that one is reported first.
    for (EtcdContainer member : members) {
      if (!member.isActive()) {
        member.awaitHealthy();
      }
    }
    members.forEach(EtcdContainer::awaitHealthy);
  }

  /**
   * Waits until a member that runs and is not paused leads the cluster, and returns it.
   *
   * @throws IllegalStateException if that takes too long, or if no majority of the members runs
   */
  public EtcdContainer awaitLeader() {
    Duration timeout = member(0).timeout();
    return StatusPages.poll(timeout, this::leader)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the cluster has no leader after " + EtcdContainer.format(timeout)));
  }

  private Optional<EtcdContainer> leader() {
    List<EtcdContainer> active = members.stream().filter(EtcdContainer::isActive).toList();
    if (active.size() <= members.size() / 2) {
      throw new IllegalStateException(
          "the cluster cannot elect a leader, because only %s of %s members are running and not paused"
              .formatted(active.size(), members.size()));
    }
    // A former leader that was paused learns of its successor when it checks its health.
    return active.stream()
        .filter(member -> StatusPages.isLeader(member.endpoint()))
        .filter(member -> StatusPages.isHealthy(member.endpoint()))
        .filter(member -> StatusPages.isLeader(member.endpoint()))
        .findFirst();
  }

  /** Removes the containers with their data, and the network. A second call does nothing. */
  @Override
  public void stop() {
    isStarted = false;
    try (network) {
      members.forEach(EtcdContainer::stop);
    }
  }

  @Override
  public String toString() {
    return "EtcdContainerCluster[members=" + members.size() + "]";
  }
}
