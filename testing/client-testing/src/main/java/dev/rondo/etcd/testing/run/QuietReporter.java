package dev.rondo.etcd.testing.run;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * With {@code -Drondo.quiet=true}, keeps the output of tests in a {@link TestLog}. It prints a line
 * for each slow class, and for a failure the stack trace, the log and the command that repeats it.
 * JUnit finds it as a service.
 */
public final class QuietReporter implements TestExecutionListener {
  private static final PrintStream CONSOLE = System.out;
  private static final Duration SLOW = Duration.ofSeconds(10);
  private static final List<String> REPEATED_PROPERTIES =
      List.of("etcd.bin", "etcd.image", "rondo.seed", "rondo.seeds", "rondo.timed");

  private record TestStart(long nanoTime, long logPosition) {}

  private final boolean isQuiet = Boolean.getBoolean("rondo.quiet");
  private final TestLog log = TestLog.OF_THIS_JVM;
  private final Map<TestIdentifier, TestStart> starts = new ConcurrentHashMap<>();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isQuiet) {
      topLevelClass(test)
          .ifPresent(
              type -> log.switchTo(Path.of("target/surefire-reports", type.getName() + ".log")));
      starts.put(test, new TestStart(System.nanoTime(), log.size()));
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    TestStart start = starts.remove(test);
    if (start == null) {
      return;
    }
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      reportFailure(test, result, log.since(start.logPosition()));
    }
    Duration took = Duration.ofNanos(System.nanoTime() - start.nanoTime());
    if (took.compareTo(SLOW) >= 0) {
      topLevelClass(test)
          .ifPresent(
              type -> CONSOLE.printf("%s took %d s%n", type.getSimpleName(), took.toSeconds()));
    }
  }

  /** The parent of such a class is the engine. */
  private static Optional<Class<?>> topLevelClass(TestIdentifier test) {
    return test.getUniqueIdObject().getSegments().size() == 2
            && test.getSource().orElse(null) instanceof ClassSource source
        ? Optional.of(source.getJavaClass())
        : Optional.empty();
  }

  private static void reportFailure(TestIdentifier test, TestExecutionResult result, String log) {
    String name = test.getSource().map(QuietReporter::name).orElse("*");
    synchronized (CONSOLE) {
      CONSOLE.printf("%nFAILED: %s, %s%n", name, test.getDisplayName());
      result.getThrowable().ifPresent(failure -> failure.printStackTrace(CONSOLE));
      CONSOLE.printf("%sTo repeat it:%n  %s%n%n", log, command(test, name));
    }
  }

  /** Returns the name as {@code -Dtest} takes it. */
  private static String name(TestSource source) {
    if (source instanceof MethodSource method) {
      return withoutPackage(method.getClassName()) + "#" + method.getMethodName();
    }
    return source instanceof ClassSource type ? withoutPackage(type.getClassName()) : "*";
  }

  private static String withoutPackage(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  private static String command(TestIdentifier test, String name) {
    List<String> words = new ArrayList<>();
    String module = System.getProperty("rondo.module", "");
    words.add("mvn -pl :" + module + " -am package");
    words.add("-Dtest='" + name + "'");
    if (module.startsWith("rondo-benchmarks")) {
      words.add("-Pbenchmarks");
    }
    // With a tag, the build has all jars that such a test may read.
    test.getTags().stream()
        .map(TestTag::getName)
        .filter(List.of("ci", "scenarios", "heavy", "before-release")::contains)
        .findFirst()
        .ifPresent(tag -> words.add("-Drondo.tags=" + tag));
    if (Lengths.areFull()) {
      words.add("-Plong");
    }
    for (String property : REPEATED_PROPERTIES) {
      Optional.ofNullable(System.getProperty(property))
          .ifPresent(value -> words.add("-D" + property + "='" + value + "'"));
    }
    return String.join(" ", words);
  }
}
