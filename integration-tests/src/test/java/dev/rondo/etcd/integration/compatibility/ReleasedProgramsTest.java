package dev.rondo.etcd.integration.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import io.grpc.opentelemetry.GrpcOpenTelemetry;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples, as they were compiled for each released version, with today's jars. */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("versions")
@FullRun.Programs
class ReleasedProgramsTest {
  private static final List<String> EXAMPLES =
      List.of("quick-start", "leader", "observability", "etcd-3.4");

  private static CompanionCluster cluster;
  private static Etcd etcd;

  @Parameter ReleasedVersion released;

  /** Leaves out versions whose examples have the same bytes as those of an earlier one. */
  static Collection<ReleasedVersion> versions() throws IOException {
    Map<Set<Bytes>, ReleasedVersion> byClasses = new LinkedHashMap<>();
    for (ReleasedVersion version : ReleasedVersion.all()) {
      Set<Bytes> classes = new HashSet<>();
      for (Path folder : classFolders(version)) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.filter(Files::isRegularFile).toList()) {
            classes.add(Bytes.of(Files.readAllBytes(file)));
          }
        }
      }
      byClasses.putIfAbsent(classes, version);
    }
    return byClasses.values();
  }

  private static List<Path> classFolders(ReleasedVersion version) {
    return EXAMPLES.stream()
        .map(example -> version.root().resolve("examples/" + example + "/target/classes"))
        .toList();
  }

  @BeforeParameterizedClassInvocation
  static void start() {
    cluster = CompanionCluster.builder().start();
    etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    etcd.close();
    cluster.close();
  }

  /**
   * Returns the arguments of the {@code java} command for an example.
   *
   * @param jars the directory with all that today's example needs
   */
  private List<String> command(String jars, String program, String... arguments) {
    List<String> classPath = new ArrayList<>();
    classFolders(released).forEach(folder -> classPath.add(folder.toString()));
    Path today = Path.of("../examples", jars);
    if (!Files.isDirectory(today)) {
      throw new IllegalStateException(today + " is missing: run mvn package before");
    }
    classPath.add(today + "/*");
    // A released example needs this library, but none of today's does.
    classPath.add(JavaProgram.locationOf(GrpcOpenTelemetry.class).toString());

    List<String> command = new ArrayList<>();
    command.add("-cp");
    command.add(String.join(File.pathSeparator, classPath));
    command.add("dev.rondo.etcd.examples." + program);
    command.addAll(List.of(arguments));
    return command;
  }

  private String output(String jars, String program, String... arguments) throws Exception {
    ProgramResult result = JavaProgram.run(command(jars, program, arguments));
    assertThat(result.code()).as(result.output()).isZero();
    return result.output();
  }

  @Test
  void theQuickStartExampleStillRuns() throws Exception {
    assertThat(output("quick-start/target/modules", "QuickStart", cluster.endpoints().get(0)))
        .contains("order 17 is paid", "shipped: true", "workers: 1", cluster.endpoints().get(0));
  }

  @Test
  void theLeaderElectionExampleStillRuns() throws Exception {
    Process candidate =
        JavaProgram.prepare(
                command("leader/target/lib", "leader.Candidate", "a", cluster.endpoints().get(0)))
            .start();
    try {
      JavaProgram.awaitStart().untilAsserted(() -> assertThat(etcd.kv().get("steps")).isPresent());
    } finally {
      candidate.destroyForcibly();
    }
  }

  @Test
  void theObservabilityExampleStillRuns() throws Exception {
    boolean usesMicrometer = Files.isDirectory(released.root().resolve("integrations/micrometer"));
    List<String> meters =
        usesMicrometer
            ? List.of("etcd.client.calls put OK: 101,", "etcd.client.retries: ")
            : List.of("KV/Put OK: 100 attempts", "CONNECTED: 3");

    assertThat(output("observability/target/lib", "observability.Observability")).contains(meters);
  }

  @Test
  void theGentleRestartExampleStillRuns() throws Exception {
    assertThat(output("etcd-3.4/target/lib", "etcd34.GentleRestart", "1"))
        .containsPattern("one heartbeat interval +\\| 1 +\\| 1 ");
  }
}
