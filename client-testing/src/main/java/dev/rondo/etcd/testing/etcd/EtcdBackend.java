package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.MissingPrerequisite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/**
 * An etcd to test against: an executable or a container image, from which any number of clusters
 * can be started.
 *
 * <p>{@link #all} is made for parameterised tests:
 *
 * <pre>{@code
 * static List<EtcdBackend> backends() {
 *   return EtcdBackend.all();
 * }
 *
 * @ParameterizedTest
 * @MethodSource("backends")
 * void survivesTheLossOfAMember(EtcdBackend backend) {
 *   try (var cluster = backend.cluster().members(3).proxied().start()) {
 *     cluster.leader().kill();
 *     ...
 *   }
 * }
 * }</pre>
 */
public final class EtcdBackend {
  private final Launcher launcher;
  private final String name;

  private EtcdBackend(Launcher launcher) {
    this.launcher = launcher;
    this.name = launcher.kind() + " " + launcher.version();
  }

  /**
   * Returns the back ends that are configured for this run.
   *
   * <p>The first ones are on the class path: each {@link Launcher} that {@link ServiceLoader}
   * finds. The system property {@code etcd.bin} is a comma-separated list of executables, or of
   * directories that contain an {@code etcd}. Without it, the {@code etcd} on the PATH is used, if
   * there is one. The system property {@code etcd.image} adds a container image, which must already
   * be on this machine.
   *
   * @throws IllegalStateException if a configured back end is missing, because tests are never
   *     skipped for that reason
   * @throws MissingPrerequisite if none is configured, and none is on the class path or the PATH
   */
  public static List<EtcdBackend> all() {
    var backends = new ArrayList<EtcdBackend>();
    ServiceLoader.load(Launcher.class).forEach(found -> backends.add(new EtcdBackend(found)));
    var executables = System.getProperty("etcd.bin", "");
    if (executables.isBlank() && (backends.isEmpty() || ProcessLauncher.isOnPath())) {
      backends.add(onPath());
    }
    for (var executable : executables.split(",", -1)) {
      if (!executable.isBlank()) {
        backends.add(new EtcdBackend(ProcessLauncher.of(executable.strip())));
      }
    }
    var image = System.getProperty("etcd.image", "");
    if (!image.isBlank()) {
      backends.add(new EtcdBackend(new ContainerLauncher(image.strip())));
    }
    return List.copyOf(backends);
  }

  /** Returns those of {@link #all} whose members can be disconnected from each other. */
  public static List<EtcdBackend> partitionable() {
    return all().stream().filter(EtcdBackend::isPartitionable).toList();
  }

  /**
   * Returns those of {@link #all} that are etcd itself, for tests that other back ends cannot pass.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static List<EtcdBackend> real() {
    var real = all().stream().filter(EtcdBackend::isReal).toList();
    return real.isEmpty() ? List.of(onPath()) : real;
  }

  /**
   * Returns those of {@link #real} that can be compared with the companion, which behaves like etcd
   * 3.5.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static List<EtcdBackend> comparable() {
    return MissingPrerequisite.ifNone(
        real().stream().filter(etcd -> !etcd.version().isAtLeast(3, 6)).toList(),
        "etcd 3.4 or 3.5");
  }

  /** Returns whether this is etcd itself. */
  public boolean isReal() {
    return launcher instanceof ProcessLauncher || launcher instanceof ContainerLauncher;
  }

  /** Returns whether its members can be disconnected from each other. */
  public boolean isPartitionable() {
    return !(launcher instanceof ContainerLauncher);
  }

  /** Returns the first of {@link #all}, for tests that work with any etcd. */
  public static EtcdBackend any() {
    return all().get(0);
  }

  /**
   * Returns the etcd on the PATH.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static EtcdBackend onPath() {
    return new EtcdBackend(ProcessLauncher.onPath());
  }

  /**
   * Returns one release of etcd, such as 3.6.8, for tests of what the versions of {@link #all} do
   * not do.
   *
   * @throws MissingPrerequisite if {@code .ci/etcd-release} has not built it
   */
  public static EtcdBackend release(String version) {
    return new EtcdBackend(ProcessLauncher.ofRelease(version));
  }

  /** Returns the version that this etcd reports. */
  public EtcdVersion version() {
    return launcher.version();
  }

  /** Returns the {@code etcdctl} in the directory of this etcd, or else the one on the PATH. */
  public Etcdctl etcdctl() {
    return launcher instanceof ProcessLauncher process ? process.etcdctl() : Etcdctl.onPath();
  }

  /** Returns the program that reads snapshots: {@code etcdctl}, or {@code etcdutl} since 3.6. */
  public Etcdctl snapshotTool() {
    return etcdctl().forSnapshots(version());
  }

  Path executable() {
    return ((ProcessLauncher) launcher).etcd();
  }

  /** Returns a builder for a cluster of one member without TLS. */
  public EtcdClusterBuilder cluster() {
    return new EtcdClusterBuilder(launcher);
  }

  @Override
  public String toString() {
    return name;
  }
}
