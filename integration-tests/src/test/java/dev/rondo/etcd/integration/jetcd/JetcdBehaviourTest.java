package dev.rondo.etcd.integration.jetcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.classpath.JetcdJars;
import dev.rondo.etcd.integration.jetcd.program.BehaviourProgram;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs programs that were compiled against jetcd on its jars and on ours. */
@Timeout(300)
@FullRun.BeforeRelease
class JetcdBehaviourTest {
  private static final Path RESOURCES = Path.of("src/test/resources/jetcd");

  @TempDir private Path folder;

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void jetcdBehavesAsRecorded(EtcdBackend backend) throws Exception {
    assertThat(behaviour(backend, JetcdJars.original(JetcdJars.VERSION)))
        .containsExactlyElementsOf(recorded("jetcd"));
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void rondoBehavesLikeJetcdExceptForTheListedDifferences(EtcdBackend backend) throws Exception {
    assertThat(behaviour(backend, JetcdJars.overRondo()))
        .containsExactlyElementsOf(recorded("Rondo"));
  }

  @Test
  void jetcdLocksAndElectsOnTheCompanionAsOnEtcd() throws Exception {
    var seen =
        behaviour(EtcdBackend.companion(), JetcdJars.original(JetcdJars.VERSION), "LockScenarios");

    assertThat(seen).contains("cancelledLock", "election", "lock");
    assertThat(recorded("jetcd")).containsSequence(seen);
  }

  private List<String> behaviour(EtcdBackend backend, List<File> jars, String... only)
      throws Exception {
    CompiledPrograms programs = CompiledPrograms.of(BehaviourProgram.class, folder);
    Path seen = folder.resolve("seen");
    try (EtcdCluster cluster = Guarded.unguarded(backend.cluster())) {
      List<String> arguments =
          Stream.concat(Stream.of(cluster.endpoints().get(0), seen.toString()), Stream.of(only))
              .toList();
      var result =
          JavaProgram.run(
              Duration.ofMinutes(4),
              List.of(),
              programs.command(jars, BehaviourProgram.class.getName(), arguments));
      assertThat(result.code()).as(result.output()).isZero();
    }
    return Files.readAllLines(seen);
  }

  /** Returns the lines for both clients, and those for this one only. */
  private static List<String> recorded(String client) throws IOException {
    return Files.readAllLines(RESOURCES.resolve("behaviour.txt")).stream()
        .map(line -> line.replace("  <" + client + "> ", "  "))
        .filter(line -> !line.matches(" *[#<].*"))
        .toList();
  }

  @Test
  void aProgramForTheOldestJetcdRuns() throws Exception {
    CompiledPrograms programs =
        CompiledPrograms.of(RESOURCES.resolve("OldNames.java"), "0.5.0", folder);
    try (EtcdCluster cluster = EtcdBackend.companion().cluster().start()) {
      var result =
          JavaProgram.run(programs.command(JetcdJars.overRondo(), "OldNames", cluster.endpoints()));

      assertThat(result.output()).contains("renewed for 60, alive true, led true");
    }
  }

  @Test
  void bothProgramsInTheMigrationGuidePrintTheSameResult() throws Exception {
    List<String> sources = new ManualPage(Path.of("../docs/coming-from-jetcd.md")).blocks("java");
    assertThat(sources).hasSize(2);
    try (EtcdCluster cluster = EtcdBackend.companion().cluster().start()) {
      for (String source : sources) {
        Path file = Files.writeString(folder.resolve("Worker.java"), source);

        var result =
            JavaProgram.run(
                new CompiledPrograms(folder)
                    .command(JetcdJars.overRondo(), file.toString(), cluster.endpoints()));

        assertThat(result.output()).endsWith("workers/a is here\n");
      }
    }
  }
}
