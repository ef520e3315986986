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
 * A cluster of real etcd servers for tests. Each member runs in its own container, and the
 * containers share a dedicated network. Not thread-safe.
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
 * <p>You can also use a cluster as a {@code @Container} field in a JUnit test.
 */
public final class EtcdContainerCluster implements Startable {
  private final Network network;
  private final List<EtcdContainer> members;
  private boolean isStarted;

  /**
   * Creates a cluster. Nothing runs until you call {@link #start}.
   *
   * @param image an image that contains etcd 3.4 or newer at {@code /usr/local/bin/etcd}, as the
   *     official images do
   * @param members the number of members, at least 1. A cluster needs 3 members to survive the loss
   *     of one.
   */
  public EtcdContainerCluster(String image, int members) {
    this(DockerImageName.parse(Objects.requireNonNull(image, "image")), members);
  }

  /** Creates a cluster; see {@link #EtcdContainerCluster(String, int)}. */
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

  /**
   * Sets how long to wait for each member to become healthy, and how long {@link #awaitLeader}
   * waits. The default is 60 s.
   */
  public EtcdContainerCluster withStartupTimeout(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    members.forEach(member -> member.withStartupTimeout(timeout));
    return this;
  }

  /**
   * Starts all members, and waits until they are healthy. If that fails, this method removes the
   * containers again. Does nothing if the cluster has already been started.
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

  /**
   * Returns the containers of all members. Before {@link #start}, you can configure each container
   * individually.
   */
  public List<EtcdContainer> members() {
    return members;
  }

  /**
   * Returns the member named {@code etcd-<index>}.
   *
   * @param index the member's zero-based index
   */
  public EtcdContainer member(int index) {
    if (index < 0 || index >= members.size()) {
      throw new IllegalArgumentException(
          "index must be between 0 and " + (members.size() - 1) + ", but was " + index);
    }
    return members.get(index);
  }

  /**
   * Returns the cluster's network. Other containers in this network reach the members at {@code
   * http://etcd-0:2379}, {@code http://etcd-1:2379} and so on.
   */
  public Network network() {
    return network;
  }

  /**
   * Waits until all members are {@linkplain EtcdContainer#awaitHealthy healthy}.
   *
   * @throws IllegalStateException if the {@linkplain #withStartupTimeout startup timeout} passes,
   *     or if a member is paused or not running
   */
  public void awaitHealthy() {
    // Report a stopped or paused member first. Otherwise, the wait for the other members might time
    // out because of that member.
    for (EtcdContainer member : members) {
      if (!member.isActive()) {
        member.awaitHealthy();
      }
    }
    members.forEach(EtcdContainer::awaitHealthy);
  }

  /**
   * Waits until the cluster has a leader that is running and not paused, and returns that member.
   *
   * @throws IllegalStateException if the {@linkplain #withStartupTimeout startup timeout} passes,
   *     or if the members that are running and not paused are not a majority
   */
  public EtcdContainer awaitLeader() {
    Duration timeout = member(0).timeout();
    return StatusPages.poll(timeout, this::leader)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the cluster has no leader after "
                        + EtcdContainer.format(timeout)
                        + "; check the members' logs, or allow more time with withStartupTimeout"));
  }

  private Optional<EtcdContainer> leader() {
    List<EtcdContainer> active = members.stream().filter(EtcdContainer::isActive).toList();
    if (active.size() <= members.size() / 2) {
      throw new IllegalStateException(
          "the cluster cannot elect a leader, because only %s of %s members are running and not paused"
                  .formatted(active.size(), members.size())
              + "; restart or resume members until they are a majority");
    }
    // A former leader that was paused may still believe that it leads. The health check makes it
    // learn of its successor, so ask it again afterwards.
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
