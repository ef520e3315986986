package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The companion's program in a process of its own, on free loopback ports unless a flag says
 * otherwise.
 */
public final class ServerProcess implements AutoCloseable {
  static final Path LAUNCHER =
      Path.of("../companion-program/target/rondo-companion-server").toAbsolutePath();
  static final Path JAR = LAUNCHER.resolveSibling("rondo-companion-server.jar");
  private static final String JAVA_HOME = System.getProperty("java.home");
  private static final Duration LONG_WAIT = Duration.ofMinutes(2);
  private static final String READY = "Ready to serve";

  private final Path log = Files.createTempFile("rondo-program-", ".log");
  private final Process process;

  ServerProcess(List<String> command, String... flags) throws IOException {
    assertThat(JAR).as("the jar of mvn package").exists();
    var builder = new ProcessBuilder(Stream.concat(command.stream(), Stream.of(flags)).toList());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("JAVA_HOME", JAVA_HOME);
    builder.environment().put("ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:0");
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  public static ServerProcess start(String... flags) throws IOException {
    return new ServerProcess(java(JAR), flags);
  }

  /** Returns the command for a jar, behind a program that prepares its process. */
  static List<String> java(Path jar, String... wrapper) {
    var java =
        Stream.of(JAVA_HOME + "/bin/java", "-XX:TieredStopAtLevel=1", "-jar", jar.toString());
    return Stream.concat(Stream.of(wrapper), java).toList();
  }

  /** Waits for the banner, and returns one of its rows. */
  public String banner(String row) throws IOException {
    await().atMost(LONG_WAIT).until(() -> !isAlive() || output().contains(READY));
    assertThat(output()).contains(READY);
    return output().replaceFirst("(?s).*?\n  " + row + " +(\\V*).*", "$1");
  }

  List<String> endpoints() throws IOException {
    return List.of(banner("endpoints").split(",", -1));
  }

  /** Leaves out what newer JVMs say about the libraries. */
  String output() throws IOException {
    return Files.readString(log).replaceAll("(?m)^WARNING: .*\\R", "");
  }

  boolean isAlive() {
    return process.isAlive();
  }

  void signal(String name) {
    Command.signal(process, name);
  }

  /** Waits for the end of the process. */
  int exitCode() throws IOException, InterruptedException {
    assertThat(process.waitFor(LONG_WAIT.toSeconds(), TimeUnit.SECONDS)).as(output()).isTrue();
    return process.exitValue();
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Files.delete(log);
  }
}
