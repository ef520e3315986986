package dev.rondo.etcd.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.utility.DockerImageName;

/**
 * Real etcd in a container: a single member, or one member of an {@link EtcdContainerCluster}.
 *
 * <pre>{@code
 * try (EtcdContainer server = new EtcdContainer("gcr.io/etcd-development/etcd:v3.5.21")) {
 *   server.start();
 *   try (Etcd etcd = Etcd.builder().endpoints(server.endpoint()).build()) {
 *     etcd.kv().put("orders/17", "paid");
 *   }
 * }
 * }</pre>
 *
 * <p>The member keeps its endpoint and its data through {@link #kill}, {@link #terminate} and
 * {@link #restart}. {@link #stop} and {@link #close} remove the container with its data, as they do
 * for all of Testcontainers' containers. Use a container from one thread at a time.
 */
public final class EtcdContainer extends GenericContainer<EtcdContainer> {
  /** The port on which etcd listens for clients inside the container. */
  public static final int CLIENT_PORT = 2379;

  private static final int PEER_PORT = 2380;
  private static final String PROGRAM = "/usr/local/bin/etcd";
  private static final int PORT_ATTEMPTS = 3;
  private static final int SECONDS_TO_TERMINATE = 30;
  private static final int LINES_AT_EACH_END = 5;

  private final String name;
  private final List<String> allNames;
  private final IntSupplier hostPorts;
  private final List<String> extraFlags = new ArrayList<>();
  private final HealthWait healthWait = new HealthWait();
  private @Nullable String outputOfFailedStart; // not null only while start() runs

  /**
   * Describes a single member. Nothing runs until {@link #start}.
   *
   * @param image has etcd 3.4 or newer as {@code /usr/local/bin/etcd}, like the official images
   */
  public EtcdContainer(String image) {
    this(DockerImageName.parse(Objects.requireNonNull(image, "image")));
  }

  /** Describes a single member; see {@link #EtcdContainer(String)}. */
  public EtcdContainer(DockerImageName image) {
    this(image, "etcd", List.of("etcd"), HostPorts::choose);
  }

  /**
   * Describes one of the members {@code allNames}. If there are several, their names must be their
   * host names in a common network.
   */
  EtcdContainer(DockerImageName image, String name, List<String> allNames, IntSupplier hostPorts) {
    super(Objects.requireNonNull(image, "image"));
    this.name = name;
    this.allNames = List.copyOf(allNames);
    this.hostPorts = hostPorts;
    withCreateContainerCmdModifier(create -> create.withEntrypoint(PROGRAM));
    waitingFor(healthWait);
  }

  /**
   * Adds flags to etcd's command line, such as {@code --max-txn-ops=1000}.
   *
   * @throws IllegalArgumentException if a flag has neither the form {@code --name} nor {@code
   *     --name=value}, or is about the member's name, URLs, data directory or TLS
   * @throws IllegalStateException if the container was started
   */
  public EtcdContainer withFlags(String... flags) {
    if (getContainerId() != null) {
      throw new IllegalStateException("withFlags must be called before start()");
    }
    Stream.of(flags).forEach(ExtraFlags::check);
    extraFlags.addAll(List.of(flags));
    return this;
  }

  /**
   * Refuses reuse. Each start maps another port, so no later run would find the container, and none
   * would remove it.
   *
   * @throws UnsupportedOperationException if {@code reusable} is true
   */
  @Override
  public EtcdContainer withReuse(boolean reusable) {
    if (reusable) {
      throw new UnsupportedOperationException(
          "an EtcdContainer cannot be reused by later runs; share one in a static field instead");
    }
    return this;
  }

  /**
   * Starts etcd and waits until it is healthy, for 60 seconds or the time of {@link
   * #withStartupTimeout}. A member of a cluster leaves that wait to its cluster.
   *
   * @throws ContainerLaunchException if etcd does not start; the message has what it has printed
   */
  @Override
  public void start() {
    for (int attempt = 1; ; attempt++) {
      outputOfFailedStart = "";
      try {
        super.start();
        return;
      } catch (ContainerLaunchException e) {
        // The engine reports a port that is taken with this type, among other failures.
        boolean mayBeThePort = causes(e).anyMatch(InternalServerErrorException.class::isInstance);
        if (!mayBeThePort || attempt == PORT_ATTEMPTS) {
          throw explained(e);
        }
      } finally {
        outputOfFailedStart = null;
      }
    }
  }

  private ContainerLaunchException explained(ContainerLaunchException failure) {
    Throwable root = causes(failure).reduce((outer, inner) -> inner).orElseThrow();
    if (root instanceof NotHealthyException) {
      return new ContainerLaunchException(root.getMessage(), failure);
    }
    String output = Objects.requireNonNull(outputOfFailedStart);
    return new ContainerLaunchException(
        name + " did not start" + (output.isEmpty() ? ": " + root.getMessage() : output), failure);
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
  }

  @Override
  protected void configure() {
    int hostPort = hostPorts.getAsInt();
    addExposedPort(CLIENT_PORT);
    setPortBindings(List.of(hostPort + ":" + CLIENT_PORT));
    List<String> peers = allNames.stream().map(each -> each + "=" + peerUrl(each)).toList();
    List<String> command =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=/tmp/etcd",
                "--pre-vote=true", // the default since 3.5; without it, elections can be slow
                "--listen-client-urls=http://0.0.0.0:" + CLIENT_PORT,
                "--advertise-client-urls=" + url(hostPort),
                "--listen-peer-urls=http://0.0.0.0:" + PEER_PORT,
                "--initial-advertise-peer-urls=" + peerUrl(name),
                "--initial-cluster=" + String.join(",", peers)));
    command.addAll(extraFlags);
    setCommand(command.toArray(String[]::new));
  }

  private String peerUrl(String member) {
    return "http://" + (isAlone() ? "127.0.0.1" : member) + ":" + PEER_PORT;
  }

  private boolean isAlone() {
    return allNames.size() == 1;
  }

  /** Saves the output, because Testcontainers removes a container that has failed to start. */
  @Override
  protected void containerIsStopping(InspectContainerResponse containerInfo) {
    if (outputOfFailedStart != null) {
      outputOfFailedStart = output();
    }
  }

  /** Returns the name of the member, which in a cluster is also its host name in the network. */
  public String name() {
    return name;
  }

  /**
   * Returns the URL at which the test reaches the member, such as {@code http://localhost:21379}.
   * The member advertises the same URL in the member list.
   *
   * @throws IllegalStateException if the container was not started, or was removed
   */
  public String endpoint() {
    requireStarted("endpoint");
    return url(getMappedPort(CLIENT_PORT));
  }

  private String url(int port) {
    String host = getHost();
    boolean needsBrackets = host.contains(":") && !host.startsWith("[");
    return "http://" + (needsBrackets ? "[" + host + "]" : host) + ":" + port;
  }

  /** Ends etcd at once, as a crash does. Does nothing if it is not running. */
  public void kill() {
    requireStarted("kill");
    if (isRunning()) {
      getDockerClient().killContainerCmd(getContainerId()).exec();
      getDockerClient().waitContainerCmd(getContainerId()).start().awaitStatusCode();
    }
  }

  /**
   * Lets etcd shut down in order, and waits until it has. A leader hands over its leadership first.
   * Does nothing if etcd is not running.
   */
  public void terminate() {
    requireStarted("terminate");
    resume(); // a paused process does not handle signals
    if (isRunning()) {
      getDockerClient().stopContainerCmd(getContainerId()).withTimeout(SECONDS_TO_TERMINATE).exec();
    }
  }

  /**
   * Starts etcd again with its data and its endpoint, after a {@link #terminate} if it still runs.
   * Does not wait until it is healthy, which may depend on other members; see {@link
   * #awaitHealthy}. Log consumers get nothing after a restart, but {@link #getLogs()} has all.
   */
  public void restart() {
    requireStarted("restart");
    terminate();
    getDockerClient().startContainerCmd(getContainerId()).exec();
  }

  /**
   * Freezes etcd: its connections stay open, but it does not respond. Does nothing if it is paused.
   *
   * @throws IllegalStateException if etcd is not running
   */
  public void pause() {
    requireStarted("pause");
    if (!isRunning()) {
      throw new IllegalStateException(name + " is not running, so it cannot be paused");
    }
    if (!isPaused()) {
      getDockerClient().pauseContainerCmd(getContainerId()).exec();
    }
  }

  /** Lets a paused etcd go on. Does nothing if it is not paused. */
  public void resume() {
    requireStarted("resume");
    if (isPaused()) {
      getDockerClient().unpauseContainerCmd(getContainerId()).exec();
    }
  }

  /**
   * Waits until the member has a leader, serves reads and has no alarm, for as long as {@link
   * #start} does.
   *
   * @throws IllegalStateException if that takes longer, or if etcd is paused or not running
   */
  public void awaitHealthy() {
    requireStarted("awaitHealthy");
    if (StatusPages.poll(timeout(), () -> Optional.of(this).filter(EtcdContainer::checkHealth))
        .isEmpty()) {
      throw new NotHealthyException(name + " is not healthy after " + format(timeout()) + output());
    }
  }

  /** Returns whether the member is healthy, and throws if waiting cannot make it so. */
  private boolean checkHealth() {
    if (!isRunning()) {
      throw new IllegalStateException(name + " is not running" + output());
    }
    if (isPaused()) {
      throw new IllegalStateException(name + " is paused: call resume() first");
    }
    return StatusPages.isHealthy(endpoint());
  }

  /** Returns whether etcd runs and is not paused. */
  boolean isActive() {
    return isRunning() && !isPaused();
  }

  Duration timeout() {
    return healthWait.timeout();
  }

  /** Formats a duration for a message, for example as {@code 1.5 s} or {@code 200 ms}. */
  static String format(Duration duration) {
    BigDecimal seconds =
        BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), 9));
    return duration.isZero() || seconds.abs().compareTo(BigDecimal.ONE) >= 0
        ? seconds.stripTrailingZeros().toPlainString() + " s"
        : seconds.movePointRight(3).stripTrailingZeros().toPlainString() + " ms";
  }

  private boolean isPaused() {
    return Boolean.TRUE.equals(getCurrentContainerInfo().getState().getPaused());
  }

  private void requireStarted(String method) {
    if (getContainerId() == null) {
      throw new IllegalStateException(
          method + "() needs a started container, but " + name + " was not started or was removed");
    }
  }

  /** Returns the end of a message. etcd reports a wrong flag first, and other failures last. */
  private String output() {
    List<String> lines =
        new ArrayList<>(getLogs().lines().filter(line -> !line.isBlank()).toList());
    if (lines.size() > 2 * LINES_AT_EACH_END) {
      lines.subList(LINES_AT_EACH_END, lines.size() - LINES_AT_EACH_END).clear();
      lines.add(LINES_AT_EACH_END, "...");
    }
    return lines.isEmpty() ? "" : ". Its output was:\n" + String.join("\n", lines);
  }

  /**
   * A member of a cluster cannot become healthy before others have started, so it does not wait.
   */
  private final class HealthWait extends AbstractWaitStrategy {
    @Override
    protected void waitUntilReady() {
      if (isAlone()) {
        awaitHealthy();
      }
    }

    Duration timeout() {
      return startupTimeout;
    }
  }

  /** etcd runs, but has not become healthy in time. */
  private static final class NotHealthyException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NotHealthyException(String message) {
      super(message);
    }
  }
}
