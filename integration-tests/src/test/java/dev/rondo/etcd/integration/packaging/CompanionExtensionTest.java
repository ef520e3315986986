package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests the JUnit extension as {@code docs/guide/testing.md} describes it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(60)
@FullRun.BeforeRelease
class CompanionExtensionTest {
  @RegisterExtension static final CompanionExtension etcd = CompanionExtension.members(3);

  @RegisterExtension
  final CompanionExtension own = CompanionExtension.of(cluster -> cluster.timings(Timings.FAST));

  private static CompanionCluster before;

  @Test
  @Order(1)
  void survivesTheLossOfTheLeader() {
    try (Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      client.kv().put("orders/17", "paid");
      etcd.cluster().leader().kill();
      assertThat(client.kv().get("orders/17")).isPresent();
    }
    before = own.cluster();
  }

  @Test
  @Order(2)
  void aStaticClusterIsSharedAndAnInstanceClusterIsNewForEachTest() {
    try (Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      assertThat(client.kv().get("orders/17")).isPresent();
    }
    assertThat(own.cluster()).isNotSameAs(before);
    assertThat(before.members()).noneMatch(member -> member.isRunning());
  }

  @Test
  @Order(3)
  void thereIsNoClusterOutsideOfTests() {
    var unused = CompanionExtension.members(1);

    assertThatThrownBy(unused::cluster)
        .hasMessage(
            "the cluster is not running; register the CompanionExtension with @RegisterExtension,"
                + " and use it only while a test is running");
  }

  @Test
  @Order(4)
  void keepsTheLogOfAClusterWhoseTestFailed() throws IOException {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(Failing.class))
        .execute()
        .testEvents()
        .assertStatistics(tests -> tests.failed(1));

    try (Stream<Path> logs = Files.list(Path.of("target", "companion-logs"))) {
      assertThat(logs)
          .filteredOn(log -> log.getFileName().toString().matches("Failing\\.fails-.*\\.log"))
          .singleElement()
          .satisfies(log -> assertThat(log).content().contains("m0 starts", "m0 killed"));
    }
  }

  static class Failing {
    @RegisterExtension final CompanionExtension etcd = CompanionExtension.members(1);

    @Test
    void fails() {
      etcd.cluster().member(0).kill();
      throw new AssertionError("on purpose");
    }
  }

  @Test
  @Order(5)
  void nestedClassesShareTheEnclosingClassCluster() {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(Outer.class))
        .execute()
        .testEvents()
        .assertStatistics(tests -> tests.succeeded(3));

    assertThat(Outer.seen).hasSize(1);
    assertThat(Outer.seen).noneMatch(cluster -> cluster.member(0).isRunning());
  }

  static class Outer {
    @RegisterExtension static final CompanionExtension etcd = CompanionExtension.members(1);
    static final Set<CompanionCluster> seen = new CopyOnWriteArraySet<>();

    @Test
    void outside() {
      seen.add(etcd.cluster());
    }

    @Nested
    class One {
      @Test
      void inside() {
        seen.add(etcd.cluster());
      }
    }

    @Nested
    class Other {
      @Test
      void inside() {
        seen.add(etcd.cluster());
      }
    }
  }

  @Test
  void theTestsOfAPerClassInstanceShareAClusterAsTheGuideSays() {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(PerClass.class))
        .execute()
        .testEvents()
        .assertStatistics(tests -> tests.succeeded(2));

    assertThat(Path.of("../docs/guide/testing.md"))
        .content()
        .contains("`@TestInstance(PER_CLASS)` | All tests of the class");
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class PerClass {
    @RegisterExtension final CompanionExtension etcd = CompanionExtension.members(1);
    private CompanionCluster first;

    @BeforeAll
    void connect() {
      first = etcd.cluster();
    }

    @RepeatedTest(2)
    void usesTheClusterOfBeforeAll() {
      assertThat(etcd.cluster()).isSameAs(first);
    }
  }

  @Test
  @Order(7)
  @Timeout(300)
  void eachTestOfASharedClusterStartsWithAllMembersUpAndHealed() {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(LeavingFaults.class))
        .execute()
        .testEvents()
        .assertStatistics(tests -> tests.succeeded(5));
  }

  /** Each test needs a healthy cluster, and leaves faults. */
  static class LeavingFaults {
    @RegisterExtension
    static final CompanionExtension etcd =
        CompanionExtension.of(cluster -> cluster.members(4).strictReconfiguration(false));

    @RepeatedTest(5)
    void leavesFaults(RepetitionInfo repetition) {
      var cluster = etcd.cluster();
      int round = repetition.getCurrentRepetition();
      assertThat(cluster.leader()).isNotNull();
      for (var member : cluster.members().subList(0, round == 5 ? 2 : 4)) {
        try (Etcd client = Etcd.builder().endpoints(List.of(member.endpoint())).build()) {
          client.kv().put("round", "" + round);
        }
      }

      switch (round) {
        case 1 -> cluster.members().forEach(CompanionMember::kill);
        case 2 -> {
          cluster.member(0).pause();
          cluster.member(1).isolate();
          cluster.member(2).slowDown(Duration.ofHours(1));
        }
        case 3 -> {
          cluster.link(0, 1).drop();
          cluster.link(2, 1).delay(Duration.ofHours(1));
        }
        case 4 -> removeTheLastTwo(cluster);
        default -> assertThat(cluster.members()).filteredOn(CompanionMember::isRunning).hasSize(2);
      }
    }

    /** Removes a member that is down, and one that runs. */
    private static void removeTheLastTwo(CompanionCluster cluster) {
      cluster.moveLeader(0);
      cluster.member(2).stop();
      cluster.awaitReady(Duration.ofSeconds(30));
      try (Etcd client = Etcd.builder().endpoints(cluster.endpoints().subList(0, 2)).build()) {
        client.cluster().remove(new MemberId(cluster.member(2).id()));
        client.cluster().remove(new MemberId(cluster.member(3).id()));
      }
      await().until(() -> !cluster.member(3).isRunning());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-Dorg.gradle.test.worker=1, pom.xml, build",
    "-Dide=true, build.gradle.kts, build",
    "-Dide=true, pom.xml, target"
  })
  @Order(8)
  @Timeout(300)
  void logsGoToTheBuildToolsOutputDirectory(
      String property, String buildFile, String folder, @TempDir Path project) throws Exception {
    Files.createFile(project.resolve(buildFile));
    var arguments = new ArrayList<>(List.of(property));
    arguments.addAll(JavaProgram.arguments(FailingRun.class, List.of()));

    JavaProgram.prepare(arguments)
        .directory(project.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();

    assertThat(project.toFile().list()).containsExactlyInAnyOrder(buildFile, folder);
    assertThat(project.resolve(folder).resolve("companion-logs")).isNotEmptyDirectory();
  }

  /** Runs a test that fails. */
  static final class FailingRun {
    private FailingRun() {}

    public static void main(String[] arguments) {
      EngineTestKit.engine("junit-jupiter").selectors(selectClass(Failing.class)).execute();
    }
  }

  /** Limits files to 1 MiB, which has the same effect on a member as a full disk. */
  @Test
  @Order(6)
  void aMemberStopsWhenItsDiskIsFull(@TempDir Path directory) throws Exception {
    ProgramResult programResult =
        JavaProgram.run(
            JavaProgram.LIMIT,
            List.of("bash", "-c", "ulimit -f 1024 && exec \"$@\"", "bash"),
            List.of(
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                "-cp",
                System.getProperty("java.class.path"),
                FullDisk.class.getName(),
                directory.toString()));

    assertThat(programResult.output().strip())
        .endsWith("it has ended"); // Ratis may print more before
  }

  /** Writes until the only member of its cluster has stopped. */
  static final class FullDisk {
    private FullDisk() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) {
      String value = "x".repeat(100_000);
      try (CompanionCluster cluster =
              CompanionCluster.builder().dataDir(Path.of(arguments[0])).start();
          Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        KvClient kv = client.kv().with(call -> call.timeout(Duration.ofSeconds(1)));
        while (cluster.member(0).isRunning()) {
          try {
            kv.put("key", value);
          } catch (EtcdException e) {
            // the disk is full, but the member may not have stopped yet
          }
        }
        System.out.println("it has ended");
      }
    }
  }
}
