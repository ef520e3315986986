package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;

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
  private static final String REAL_ETCD = "etcd (Debian: etcd-server; or -Detcd.bin=/path/to/etcd)";

  private final Launcher launcher;
  private final String name;

  private EtcdBackend(Launcher launcher) {
    this.launcher = launcher;
    this.name = launcher.kind() + " " + launcher.version();
  }

  /**
   * Returns the back ends of this run. By default that is one: the {@code etcd} on the PATH, or
   * else the companion.
   *
   * <p>The system property {@code etcd.bin} is a comma-separated list of executables, of
   * directories that contain an {@code etcd}, and of the word {@code companion}. The system
   * property {@code etcd.image} adds a container image, which must already be on this machine.
   *
   * @throws IllegalStateException if a configured etcd is missing, because tests are never skipped
   *     for that reason
   * @throws MissingPrerequisite if there is no etcd, and the module has no companion
   */
  public static List<EtcdBackend> all() {
    var backends = new ArrayList<EtcdBackend>();
    for (var name : System.getProperty("etcd.bin", "").split(",", -1)) {
      if (name.strip().equals("companion")) {
        backends.add(companion());
      } else if (!name.isBlank()) {
        backends.add(new EtcdBackend(ProcessLauncher.of(name.strip())));
      }
    }
    var image = System.getProperty("etcd.image", "");
    if (!image.isBlank()) {
      backends.add(new EtcdBackend(new ContainerLauncher(image.strip())));
    }
    return backends.isEmpty() ? List.of(byDefault()) : List.copyOf(backends);
  }

  private static EtcdBackend byDefault() {
    return OutsideProgram.ETCD.find().isPresent()
        ? onPath()
        : onClassPath().orElseGet(EtcdBackend::onPath);
  }

  private static EtcdBackend onPath() {
    return new EtcdBackend(ProcessLauncher.of(OutsideProgram.ETCD.require()));
  }

  private static Optional<EtcdBackend> onClassPath() {
    return ServiceLoader.load(Launcher.class).findFirst().map(EtcdBackend::new);
  }

  /** Returns the companion, in a module that provides it as a {@link Launcher}. */
  public static EtcdBackend companion() {
    return onClassPath().orElseThrow(() -> new MissingPrerequisite(REAL_ETCD));
  }

  /** Returns the companion and, if this run uses real etcd, an etcd of this version. */
  public static List<EtcdBackend> companionAnd(String version) {
    return any().isReal() ? List.of(companion(), ofVersion(version)) : all();
  }

  /** Returns those of {@link #all} whose members can be disconnected from each other. */
  public static List<EtcdBackend> partitionable() {
    return MissingPrerequisite.ifNone(
        all().stream().filter(EtcdBackend::isPartitionable).toList(),
        "an etcd outside a container");
  }

  /**
   * Returns those of {@link #all} that are etcd itself, for tests that other back ends cannot pass.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static List<EtcdBackend> real() {
    return MissingPrerequisite.ifNone(
        all().stream().filter(EtcdBackend::isReal).toList(), REAL_ETCD);
  }

  /**
   * Returns those of {@link #real} that are local processes, and can therefore read local files.
   */
  public static List<EtcdBackend> processes() {
    return MissingPrerequisite.ifNone(
        real().stream().filter(EtcdBackend::isPartitionable).toList(),
        "an etcd outside a container");
  }

  /**
   * Returns the etcds for a test of what only some versions do: those of {@link #real} that fit, or
   * else the newest one on this machine that does.
   *
   * @param versions the versions in words, such as "3.6 or newer"
   * @throws MissingPrerequisite if there is none
   */
  public static List<EtcdBackend> ofVersions(String versions, Predicate<EtcdVersion> fits) {
    var ofThisRun = real().stream().filter(etcd -> fits.test(etcd.version())).toList();
    if (!ofThisRun.isEmpty()) {
      return ofThisRun;
    }
    return ProcessLauncher.installed().stream()
        .filter(etcd -> fits.test(etcd.version()))
        .max(Comparator.comparing(Launcher::version))
        .map(etcd -> List.of(new EtcdBackend(etcd)))
        .orElseThrow(() -> new MissingPrerequisite("etcd " + versions + " (.ci/install-etcds)"));
  }

  /**
   * Returns an etcd of a line such as 3.5, or of a release such as 3.6.8, as {@link #ofVersions}
   * does.
   */
  public static EtcdBackend ofVersion(String version) {
    return ofVersions(version, candidate -> (candidate + ".").startsWith(version + ".")).get(0);
  }

  /**
   * Returns the etcds that can be compared with the companion, which behaves like etcd 3.5.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static List<EtcdBackend> comparable() {
    return ofVersions("3.4 or 3.5", version -> !version.isAtLeast(3, 6));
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
