package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;

import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * An {@link ObservedService} in a JVM of its own, of which a test sees only the log and the meters.
 */
record ServiceProcess(String name, Process process, Path logFile, Path metersFile)
    implements AutoCloseable {
  static ServiceProcess start(String name, Path folder, String... arguments) throws IOException {
    Path log = folder.resolve(name + ".log");
    Path meters = Files.createFile(folder.resolve(name + ".meters"));
    List<String> command =
        new ArrayList<>(
            List.of(
                "-Dorg.slf4j.simpleLogger.showThreadName=false",
                "-Dorg.slf4j.simpleLogger.showShortLogName=true",
                "-Xmx128m"));
    command.addAll(JavaProgram.arguments(ObservedService.class, List.of(meters.toString())));
    command.addAll(List.of(arguments));
    Process process =
        JavaProgram.prepare(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    return new ServiceProcess(name, process, log, meters);
  }

  List<String> log() throws IOException {
    return Files.readAllLines(logFile);
  }

  Scrapes scrapes() throws IOException {
    return Scrapes.parse(Files.readString(metersFile));
  }

  /** Waits until the meters show three sound members. */
  void awaitSoundMembers() {
    await(
        "has three sound members",
        () -> scrapes().latestSum("etcd_client_members.*verdict=\"(HEALTHY|SLOW)\".*") == 3);
  }

  void awaitLine(String regex) {
    await("logs " + regex, () -> log().stream().anyMatch(Pattern.compile(regex).asPredicate()));
  }

  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(name + " " + what)
        .pollInterval(ofMillis(500))
        .atMost(ofMinutes(3))
        .failFast(() -> !process.isAlive())
        .until(condition);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
