package dev.rondo.etcd.companion;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A cluster in a JVM of its own, with a small heap. Prints its endpoints, and later a failure. */
final class ClusterProcess implements AutoCloseable {
  private final Process process;
  private final List<String> endpoints;

  /**
   * @param home the working directory and the temporary directory
   * @param settings system properties, such as {@code members=3}: see {@link #main}
   */
  ClusterProcess(Path home, String... settings) throws IOException {
    var arguments = new ArrayList<>(List.of("-Xmx128m", "-Djava.io.tmpdir=" + home));
    Stream.of(settings).map(setting -> "-D" + setting).forEach(arguments::add);
    arguments.addAll(JavaProgram.arguments(ClusterProcess.class, List.of()));
    process =
        JavaProgram.prepare(arguments)
            .directory(home.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    var line = readLine();
    assertThat(line).startsWith("http://");
    endpoints = List.of(line.split(",", -1));
  }

  List<String> endpoints() {
    return endpoints;
  }

  String readLine() {
    return CompletableFuture.supplyAsync(
            () -> process.inputReader(UTF_8).lines().findFirst().orElse("the process has ended"))
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
  }

  /** Kills the process as {@code kill -9} does. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  /** Runs until it is killed, or until the test's JVM has ended. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    var builder =
        CompanionCluster.builder()
            .members(Integer.getInteger("members", 1))
            .snapshotEntries(Integer.getInteger("snapshotEntries", 20_000))
            .quotaFromHeap()
            .onFailure(failure -> System.out.println(failure.getMessage()));
    Optional.ofNullable(System.getProperty("dataDir")).map(Path::of).ifPresent(builder::dataDir);
    Optional.ofNullable(Long.getLong("quota")).ifPresent(builder::quota);
    Optional.ofNullable(System.getProperty("rootPassword"))
        .ifPresent(password -> builder.user("root", password));
    try (var cluster = builder.start()) {
      System.out.println(String.join(",", cluster.endpoints()));
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IllegalStateException e) {
      System.out.println(e.getMessage());
    }
  }
}
