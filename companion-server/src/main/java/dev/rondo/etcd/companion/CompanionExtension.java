package dev.rondo.etcd.companion;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that starts a {@link CompanionCluster} for tests.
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
 * <p>If the field is static, all tests of the class and its nested classes share one cluster;
 * otherwise each test has a new one. After a failed test, the events of the cluster are written to
 * a file in {@code target/companion-logs}, and the path is printed to standard error.
 */
public final class CompanionExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Path LOGS = Path.of("target", "companion-logs");

  private final CompanionClusterBuilder builder;
  private volatile @Nullable CompanionCluster cluster;
  private int classes; // test classes that share the cluster, nested ones included; guarded by this

  private CompanionExtension(CompanionClusterBuilder builder) {
    this.builder = builder;
  }

  /** Returns an extension for a cluster of this size with default settings. */
  public static CompanionExtension members(int members) {
    return new CompanionExtension(CompanionCluster.builder().members(members));
  }

  /**
   * Returns an extension for a configured cluster, such as {@code of(etcd ->
   * etcd.members(3).timings(Timings.FAST))}.
   */
  public static CompanionExtension of(UnaryOperator<CompanionClusterBuilder> description) {
    return new CompanionExtension(description.apply(CompanionCluster.builder()));
  }

  /**
   * Returns the cluster of the running test.
   *
   * @throws IllegalStateException outside of tests
   */
  public CompanionCluster cluster() {
    var running = cluster;
    if (running == null) {
      throw new IllegalStateException(
          "no test is running: register this with @RegisterExtension, and ask within a test");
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
      cluster = builder.start();
    }
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    if (classes == 0) {
      cluster = builder.start();
    }
  }

  @Override
  public synchronized void afterEach(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      keepLog(context);
    }
    if (classes == 0) {
      close();
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (--classes == 0) {
      close();
    }
  }

  private void close() {
    var running = cluster;
    cluster = null;
    if (running != null) {
      running.close();
    }
  }

  private void keepLog(ExtensionContext context) {
    var file = LOGS.resolve(fileName(context)).toAbsolutePath();
    try {
      cluster().writeLog(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep the log of the cluster", e);
    }
    System.err.println("Events of the cluster: " + file);
  }

  /** Returns a file name that is unique for each test and each set of test parameters. */
  private static String fileName(ExtensionContext context) {
    var test =
        context.getRequiredTestClass().getSimpleName()
            + "."
            + context.getRequiredTestMethod().getName();
    return test
        + "-"
        + String.format(Locale.ROOT, "%08x", context.getUniqueId().hashCode())
        + ".log";
  }
}
