package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.ratis.RatisLogs;
import dev.rondo.etcd.companion.console.PageRecording;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit Jupiter extension that starts a {@link CompanionCluster} before your tests and closes it
 * afterwards.
 *
 * <pre>{@code
 * @RegisterExtension static final CompanionExtension etcd = CompanionExtension.members(3);
 *
 * @Test
 * void survives() {
 *   var endpoints = etcd.endpoints();
 *   etcd.cluster().awaitLeader().kill();
 *   ...
 * }
 * }</pre>
 *
 * <p>If the field is static, or the class has {@code @TestInstance(PER_CLASS)}, all tests of the
 * class and its nested classes share one cluster; otherwise each test gets a new cluster. If Spring
 * reuses an application context that has received the cluster's endpoints, the test classes that
 * share the context also share the cluster.
 *
 * <p>A shared cluster keeps its data from one test to the next, but not its faults: the extension
 * calls {@link CompanionCluster#repair} before each test, unless another test is running in
 * parallel. Members that a client has removed from the cluster stay down.
 *
 * <p>When a test fails, the extension saves the cluster's event log and an HTML page that shows the
 * test's last calls. It writes both files to {@code target/companion-logs}, or to {@code
 * build/companion-logs} with Gradle, and prints their paths to standard error.
 */
public final class CompanionExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Path LOGS = Path.of(isGradle() ? "build" : "target", "companion-logs");

  private final CompanionClusterBuilder builder;
  private final Map<String, PageRecording> recordings = new HashMap<>(); // by test; guarded by this
  private final SpringContexts contexts = new SpringContexts();
  private volatile @Nullable CompanionCluster cluster;
  private volatile boolean isUsedBySpring; // an application context has received the cluster
  private int classes; // test classes that share the cluster, nested ones included; guarded by this

  private CompanionExtension(CompanionClusterBuilder builder) {
    this.builder = builder;
  }

  /**
   * Returns an extension for a cluster with the given number of members and otherwise default
   * settings.
   */
  public static CompanionExtension members(int members) {
    return new CompanionExtension(CompanionCluster.builder().members(members));
  }

  /**
   * Returns an extension for a cluster with custom settings, for example {@code of(etcd ->
   * etcd.members(3).timings(Timings.FAST))}.
   */
  public static CompanionExtension of(UnaryOperator<CompanionClusterBuilder> description) {
    return new CompanionExtension(description.apply(CompanionCluster.builder()));
  }

  /**
   * Returns the cluster for the current test.
   *
   * @throws IllegalStateException if the extension has not started the cluster yet, or has already
   *     closed it
   */
  public CompanionCluster cluster() {
    var running = cluster;
    if (running == null) {
      throw new IllegalStateException(
          "the cluster is not running; register the CompanionExtension with @RegisterExtension,"
              + " and use it only while a test is running");
    }
    if (!isUsedBySpring && SpringContexts.isLoading()) {
      isUsedBySpring = true;
    }
    return running;
  }

  /** Returns the client URLs of all members. */
  public List<String> endpoints() {
    return cluster().endpoints();
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (classes++ == 0) {
      contexts.closeUnused();
      Optional<CompanionCluster> kept = contexts.clusterFor(context.getRequiredTestClass());
      isUsedBySpring = kept.isPresent();
      cluster = kept.orElseGet(builder::start);
    }
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    RatisLogs.quiet(); // a framework may have configured the log since the cluster started
    if (classes == 0) {
      cluster = builder.start();
    } else if (recordings.isEmpty()) { // a running test needs its faults
      cluster().repair();
    }
    recordings.put(context.getUniqueId(), new PageRecording(new ClusterControl(cluster())));
  }

  @Override
  public synchronized void afterEach(ExtensionContext context) {
    // There is no recording if the test failed before beforeEach had finished.
    try (var recording = recordings.remove(context.getUniqueId())) {
      if (context.getExecutionException().isPresent()) {
        keepLog(context);
        if (recording != null) {
          keepPage(context, recording);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot save the cluster's logs to " + LOGS + "; check that this directory is writable",
          e);
    } finally {
      if (classes == 0) {
        close();
      }
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    var running = cluster;
    // A cluster with a fixed port or directory cannot be kept, because the next one needs them.
    if (running != null && isUsedBySpring && !builder.hasFixedPortOrDirectory()) {
      contexts.keep(context.getRequiredTestClass(), running);
      var endOfRun = new EndOfRun();
      context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).put(endOfRun, endOfRun);
    }
    if (--classes == 0) {
      if (running != null && contexts.isKept(running)) {
        cluster = null;
      } else {
        close();
      }
    }
  }

  private void close() {
    var running = cluster;
    cluster = null;
    if (running != null) {
      running.close();
    }
  }

  private void keepLog(ExtensionContext context) throws IOException {
    var file = file(context, "log");
    cluster().writeLog(file);
    System.err.println("Events of the cluster: " + file);
  }

  private static void keepPage(ExtensionContext context, PageRecording recording)
      throws IOException {
    var file = file(context, "html");
    recording.save(file, testName(context));
    System.err.println("Last calls of the test: " + file.toUri());
  }

  /** An IDE may run the tests of a Gradle project without Gradle. */
  private static boolean isGradle() {
    return System.getProperty("org.gradle.test.worker") != null
        || (Files.notExists(Path.of("pom.xml"))
            && Stream.of("build.gradle", "build.gradle.kts").map(Path::of).anyMatch(Files::exists));
  }

  /** Returns a file that is unique for each test and each set of test parameters. */
  private static Path file(ExtensionContext context, String extension) {
    var name =
        String.format(
            Locale.ROOT,
            "%s-%08x.%s",
            testName(context),
            context.getUniqueId().hashCode(),
            extension);
    return LOGS.resolve(name).toAbsolutePath();
  }

  private static String testName(ExtensionContext context) {
    return context.getRequiredTestClass().getSimpleName()
        + "."
        + context.getRequiredTestMethod().getName();
  }

  @Override
  public String toString() {
    return "CompanionExtension[" + Objects.requireNonNullElse(cluster, builder) + "]";
  }

  /** Closes the clusters that were kept for Spring when JUnit has run all classes. */
  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
  private final class EndOfRun implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      contexts.close();
    }
  }
}
