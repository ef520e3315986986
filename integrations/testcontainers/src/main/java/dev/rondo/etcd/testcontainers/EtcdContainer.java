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
 * A Testcontainers container that runs a real etcd server, either on its own or as one member of an
 * {@link EtcdContainerCluster}. Not thread-safe.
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
 * <p>The member keeps its endpoint and its data across {@link #kill}, {@link #terminate} and {@link
 * #restart}. As with any Testcontainers container, {@link #stop} and {@link #close} remove the
 * container and its data. If you then call {@link #start} again, the new, empty member has the same
 * endpoint, unless another process has taken the port.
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
  private int hostPort; // 0 until a port has been chosen
  private @Nullable String outputOfFailedStart; // null except while start() is running

  /**
   * Creates a container for a single-member cluster. Nothing runs until you call {@link #start}.
   *
   * @param image an image that contains etcd 3.4 or newer at {@code /usr/local/bin/etcd}, as the
   *     official images do
   */
  public EtcdContainer(String image) {
    this(DockerImageName.parse(Objects.requireNonNull(image, "image")));
  }

  /** Creates a container for a single-member cluster; see {@link #EtcdContainer(String)}. */
  public EtcdContainer(DockerImageName image) {
    this(image, "etcd", List.of("etcd"), HostPorts::choose);
  }

  /**
   * Creates the container for one member of the cluster whose members are {@code allNames}. If
   * there are several members, their names must also be their host names in a shared network.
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
   * @throws IllegalArgumentException if a flag does not have the form {@code --name} or {@code
   *     --name=value}, or if it sets the member's name, URLs, data directory, configuration file or
   *     TLS options
   * @throws IllegalStateException if the container has already been started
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
   * Rejects Testcontainers' reuse feature. Each start maps a different host port, so a later test
   * run would never find the container, and nothing would remove it.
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
   * Starts etcd, and waits until it is healthy. The wait is limited to 60 s, unless you change that
   * with {@link #withStartupTimeout}. For a member of a cluster with several members, this method
   * does not wait; {@link EtcdContainerCluster#start} does.
   *
   * @throws ContainerLaunchException if etcd does not start. The message includes etcd's output.
   */
  @Override
  public void start() {
    for (int attempt = 1; ; attempt++) {
      outputOfFailedStart = "";
      try {
        super.start();
        return;
      } catch (ContainerLaunchException e) {
        // The container engine reports a port conflict with this exception type, but also uses it
        // for other failures.
        boolean mayBeThePort = causes(e).anyMatch(InternalServerErrorException.class::isInstance);
        if (!mayBeThePort || attempt == PORT_ATTEMPTS) {
          throw explained(e);
        }
        hostPort = 0;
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
    // A client may outlive the previous container, for example in a context that Spring has cached.
    if (hostPort == 0) {
      hostPort = hostPorts.getAsInt();
    }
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

  /**
   * Saves etcd's output for the error message, before Testcontainers removes a container that has
   * failed to start.
   */
  @Override
  protected void containerIsStopping(InspectContainerResponse containerInfo) {
    if (outputOfFailedStart != null) {
      outputOfFailedStart = output();
    }
  }

  /**
   * Returns the member's name. In a cluster, this is also the member's host name in the cluster's
   * network.
   */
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

  /** Kills etcd immediately, which simulates a crash. Does nothing if etcd is not running. */
  public void kill() {
    requireStarted("kill");
    if (isRunning()) {
      getDockerClient().killContainerCmd(getContainerId()).exec();
      getDockerClient().waitContainerCmd(getContainerId()).start().awaitStatusCode();
    }
  }

  /**
   * Shuts etcd down gracefully, and waits until it has exited. If the member is the leader, it
   * first transfers its leadership. Does nothing if etcd is not running.
   */
  public void terminate() {
    requireStarted("terminate");
    resume(); // a paused process does not handle signals
    if (isRunning()) {
      getDockerClient().stopContainerCmd(getContainerId()).withTimeout(SECONDS_TO_TERMINATE).exec();
    }
  }

  /**
   * Starts etcd again, with the same data and endpoint. If etcd is still running, this method first
   * calls {@link #terminate}.
   *
   * <p>This method does not wait until the member is healthy, because that may depend on other
   * members. Call {@link #awaitHealthy} to wait. After a restart, log consumers receive no further
   * output, but {@link #getLogs()} returns all of it.
   */
  public void restart() {
    requireStarted("restart");
    terminate();
    getDockerClient().startContainerCmd(getContainerId()).exec();
  }

  /**
   * Freezes the etcd process, so that its TCP connections stay open but it does not respond. Does
   * nothing if etcd is already paused.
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

  /** Unfreezes the etcd process after {@link #pause}. Does nothing if etcd is not paused. */
  public void resume() {
    requireStarted("resume");
    if (isPaused()) {
      getDockerClient().unpauseContainerCmd(getContainerId()).exec();
    }
  }

  /**
   * Waits until the member has a leader, serves reads and has no alarm. The wait has the same
   * timeout as {@link #start}.
   *
   * @throws IllegalStateException if the timeout passes, or if etcd is paused or not running
   */
  public void awaitHealthy() {
    requireStarted("awaitHealthy");
    if (StatusPages.poll(timeout(), () -> Optional.of(this).filter(EtcdContainer::checkHealth))
        .isEmpty()) {
      throw new NotHealthyException(
          name
              + " is not healthy after "
              + format(timeout())
              + "; check for a missing leader or an alarm, or allow more time with "
              + "withStartupTimeout"
              + output());
    }
  }

  /**
   * Returns whether the member is healthy. Throws if the member is stopped or paused, because
   * waiting would not help.
   */
  private boolean checkHealth() {
    if (!isRunning()) {
      throw new IllegalStateException(name + " is not running" + output());
    }
    if (isPaused()) {
      throw new IllegalStateException(name + " is paused: call resume() first");
    }
    return StatusPages.isHealthy(endpoint());
  }

  /** Returns whether etcd is running and not paused. */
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

  /**
   * Returns etcd's output as a suffix for an error message. Long output is cut down to its first
   * and last lines, because etcd reports an invalid flag at the start, and other failures at the
   * end.
   */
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
   * Waits until a single member is healthy. It does not wait for a member of a larger cluster,
   * which cannot become healthy until other members have started.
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

  /** Indicates that etcd is running, but has not become healthy within the timeout. */
  private static final class NotHealthyException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NotHealthyException(String message) {
      super(message);
    }
  }
}
