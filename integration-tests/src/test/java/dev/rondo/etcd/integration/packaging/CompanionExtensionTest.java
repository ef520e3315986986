package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests the JUnit extension as {@code docs/guide/testing.md} describes it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(60)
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
  void aStaticClusterIsSharedByAllTestsAndAnyOtherIsNew() {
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
            "no test is running: register this with @RegisterExtension, and ask within a test");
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
  void nestedClassesHaveTheClusterOfTheClassAroundThem() {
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

  /** Limits files to 1 MiB, which has the same effect on a member as a full disk. */
  @Test
  @Order(6)
  void aMemberWhoseDiskIsFullEnds(@TempDir Path directory) throws Exception {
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
