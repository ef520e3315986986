package dev.rondo.etcd.integration.jetcd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.classpath.JetcdJars;
import dev.rondo.etcd.integration.jetcd.CompiledPrograms;
import dev.rondo.etcd.integration.jetcd.faults.program.Note;
import dev.rondo.etcd.integration.jetcd.faults.program.PlainWritesProgram;
import dev.rondo.etcd.integration.jetcd.faults.program.SteppedProgram;
import dev.rondo.etcd.integration.jetcd.faults.program.Topic;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that exchanging jetcd's jar for ours is never for the worse, with and without exactly-once
 * writes. {@code -Drondo.seed} repeats the calls and the faults of a run.
 */
@FullRun.Scenarios
@Timeout(1200)
class JarExchangeTest {
  @TempDir private static Path classes;

  private static CompiledPrograms programs;
  private static List<File> jetcd;
  private static List<File> ours;

  @TempDir private Path folder;

  @BeforeAll
  static void compile() throws Exception {
    programs = CompiledPrograms.of(SteppedProgram.class, classes);
    jetcd = JetcdJars.original(JetcdJars.VERSION);
    ours = JetcdJars.overRondo();
  }

  static Stream<Arguments> plans() {
    return EtcdBackend.processes().stream()
        .flatMap(backend -> FaultPlan.all().stream().map(plan -> Arguments.of(backend, plan)));
  }

  @ParameterizedTest
  @MethodSource("plans")
  void noCallThatSucceedsOnJetcdFailsOnRondoAndAllDifferencesAreListed(
      EtcdBackend backend, FaultPlan plan) throws IOException {
    Random random = new Random(plan.seed() * 31 + plan.members());
    Set<ListedDifference> differences = EnumSet.noneOf(ListedDifference.class);
    int equalResults = 0;

    try (EtcdCluster cluster = backend.cluster().members(plan.members()).start();
        LockstepRun run = new LockstepRun(cluster, folder)) {
      for (ClientJar jar : ClientJar.values()) {
        List<File> jars = jar == ClientJar.JETCD ? jetcd : ours;
        run.add(jar, programs.command(jars, SteppedProgram.class.getName(), cluster.endpoints()));
      }
      for (ClusterFault fault : plan.faults(random)) {
        List<RoundComparison> round = run.round(fault, random.nextLong());

        List<String> violations = round.stream().flatMap(one -> one.violations().stream()).toList();
        assertThat(violations)
            .withFailMessage(
                "%s, %s, with -Drondo.seed=%d -Drondo.long=%s:%n%s",
                backend, fault, plan.seed(), Lengths.areFull(), String.join("\n", violations))
            .isEmpty();
        round.forEach(one -> differences.addAll(one.differences()));
        equalResults += round.stream().mapToInt(RoundComparison::equalResults).sum();
      }
    }

    System.out.printf(
        "[figure] %s, %s: %d equal results, %s%n", backend, plan, equalResults, differences);
    assertThat(equalResults).as("results that could be compared").isGreaterThan(500);
  }

  @Test
  void theMigrationGuideListsEveryAllowedDifference() throws IOException {
    String section =
        Files.readString(Path.of("../docs/coming-from-jetcd.md"))
            .replaceFirst("(?s).*?\n## What behaves differently(.*?)\n## .*", "$1")
            .replaceAll("\\s+", " ");

    assertThat(section)
        .contains(Stream.of(ListedDifference.values()).map(ListedDifference::words).toList());
  }

  /** Justifies the only failure that may be ours alone. */
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void jetcdTooFailsThePlainWritesThatEtcdHasLost(EtcdBackend backend) throws Exception {
    CompiledPrograms writes = CompiledPrograms.of(PlainWritesProgram.class, folder);
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      cluster.member(1).kill();
      cluster.member(2).kill();

      var result =
          JavaProgram.run(
              writes.command(
                  jetcd,
                  PlainWritesProgram.class.getName(),
                  List.of(cluster.member(0).endpoint())));

      assertThat(result.output().lines().filter(line -> line.startsWith("writer")).map(Note::parse))
          // A proclaim asks for a leader, so it is refused once the member knows that it has none.
          .allMatch(
              note ->
                  RoundComparison.isLostByEtcd(note)
                      || (note.topic() == Topic.PROCLAIM && note.text().endsWith("no leader")))
          .extracting(Note::topic)
          .containsExactlyInAnyOrderElementsOf(RoundComparison.PLAIN_WRITES);
    }
  }
}
