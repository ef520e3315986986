package dev.rondo.etcd.testing.program;

import dev.rondo.etcd.testing.run.TestLog;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs Java programs, each in its own JVM. */
public final class JavaProgram {
  public static final Duration LIMIT = Duration.ofSeconds(60);

  private JavaProgram() {}

  /**
   * Begins a wait that includes the start of a JVM, with the same limit as for a program that is
   * run to its end. A start needs seconds of processor time, so it takes ten times as long beside
   * other tests.
   */
  public static ConditionFactory awaitStart() {
    return Awaitility.await().atMost(LIMIT);
  }

  /**
   * Runs a program and waits for its end.
   *
   * @param arguments of the {@code java} command
   */
  public static ProgramResult run(List<String> arguments) throws IOException, InterruptedException {
    return run(LIMIT, List.of(), arguments);
  }

  /**
   * Returns a command that runs a program of the tests, for those that control it while it runs.
   *
   * @param arguments of the program
   */
  public static ProcessBuilder prepare(Class<?> program, List<String> arguments) {
    return prepare(arguments(program, arguments));
  }

  /** Returns the arguments of the {@code java} command for a program of the tests. */
  public static List<String> arguments(Class<?> program, List<String> arguments) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
    all.addAll(arguments);
    return all;
  }

  /**
   * Returns a command that runs any program.
   *
   * @param arguments of the {@code java} command
   */
  public static ProcessBuilder prepare(List<String> arguments) {
    return new ProcessBuilder(command(arguments)).redirectError(TestLog.ofPrograms());
  }

  /** Returns the jar or the folder that a class was loaded from. */
  public static Path locationOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(type + " is nowhere", e);
    }
  }

  /** Returns the {@code java} command of this JVM with these arguments. */
  public static List<String> command(List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:TieredStopAtLevel=1"); // it ends before the optimizing compiler pays off
    if (Runtime.version().feature() >= 24) {
      command.add("--sun-misc-unsafe-memory-access=allow"); // prevents a warning about protobuf
    }
    command.addAll(arguments);
    return command;
  }

  /**
   * Runs a program by means of another command, and waits for its end.
   *
   * @param limit the longest time that the program may take
   * @param by the other command, which gets the {@code java} command as further arguments
   */
  public static ProgramResult run(Duration limit, List<String> by, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(by);
    command.addAll(command(arguments));
    return ProgramResult.of(new ProcessBuilder(command), limit);
  }
}
