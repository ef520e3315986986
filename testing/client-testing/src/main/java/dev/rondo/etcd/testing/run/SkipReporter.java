package dev.rondo.etcd.testing.run;

import dev.rondo.etcd.testing.MissingPrerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/**
 * Reports a parameterised test as skipped if its source of arguments throws {@link
 * MissingPrerequisite}, or makes an assumption that fails. Surefire leaves such a test out of its
 * reports, so this writes one beside them.
 */
public final class SkipReporter implements TestExecutionListener {
  private static final String REPORT =
      """
      <testsuite name="%1$s" tests="1" failures="0" errors="0" skipped="1">
        <testcase classname="%1$s" name="%2$s"><skipped><![CDATA[%3$s]]></skipped></testcase>
      </testsuite>
      """;

  private final Path reports;

  /** For JUnit, which finds this class as a service. */
  public SkipReporter() {
    this(Path.of("target", "surefire-reports"));
  }

  SkipReporter(Path reports) {
    this.reports = reports;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (test.isContainer() && test.getSource().orElse(null) instanceof MethodSource method) {
      try {
        report(method, result);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void report(MethodSource method, TestExecutionResult result) throws IOException {
    Path file =
        reports.resolve("TEST-" + method.getClassName() + "-" + method.getMethodName() + ".xml");
    if (result.getThrowable().orElse(null) instanceof TestAbortedException missing) {
      Files.createDirectories(reports);
      Files.writeString(
          file,
          REPORT.formatted(method.getClassName(), method.getMethodName(), missing.getMessage()));
    } else {
      Files.deleteIfExists(file); // of an earlier run
    }
  }
}
