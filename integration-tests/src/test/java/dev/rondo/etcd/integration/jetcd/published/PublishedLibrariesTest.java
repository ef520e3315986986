package dev.rondo.etcd.integration.jetcd.published;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.OpenSockets;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs published libraries twice at the same etcd: as they are, and after the steps of {@code
 * docs/coming-from-jetcd.md}, which has a table of them.
 */
@Timeout(900)
@FullRun.BeforeRelease
class PublishedLibrariesTest {
  /** Longer than Rondo's default timeout, and shorter than the leases of the libraries. */
  private static final Duration STALL = Duration.ofSeconds(12);

  private static final Duration OUTAGE = Duration.ofSeconds(3);

  @TempDir private Path folder;

  static Stream<Arguments> libraries() {
    return EtcdBackend.processes().stream()
        .limit(1)
        .flatMap(
            etcd -> Stream.of(PublishedLibrary.values()).map(each -> Arguments.of(each, etcd)));
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void libraryOperationsThatSucceedOnJetcdAlsoSucceedOnRondo(
      PublishedLibrary library, EtcdBackend backend) throws Exception {
    List<File> original = library.overJetcd().classPath();
    List<File> exchanged = library.overRondo().classPath();
    assertThat(exchanged).noneMatch(jar -> jar.getName().startsWith("jetcd-core"));
    String driver = library.driver();
    RunningDriver.compile(driver, original, folder);

    try (EtcdCluster cluster = backend.cluster().start();
        var jetcd = new RunningDriver(driver, folder, original, endpoint(cluster), "jetcd");
        var rondo = new RunningDriver(driver, folder, exchanged, endpoint(cluster), "rondo")) {
      List<RunningDriver> both = List.of(jetcd, rondo);
      round("healthy", both, () -> {});
      assertThat(jetcd.failures()).as(jetcd.log()).isEmpty();
      assertThat(rondo.failures()).as(rondo.log()).isEmpty();

      stallAndRestart(cluster.member(0), both);

      System.out.printf(
          "[figure] %s fails on jetcd: %s, on Rondo: %s%n",
          library, jetcd.failures().keySet(), rondo.failures().keySet());
      assertThat(jetcd.failures()).as(jetcd.log()).doesNotContainKey("stalled: get");
      Map<String, String> onlyOnRondo = rondo.failures();
      onlyOnRondo.keySet().removeAll(jetcd.failures().keySet());
      assertThat(onlyOnRondo).as(rondo.log()).isEmpty();
    }
  }

  private static String endpoint(EtcdCluster cluster) {
    return cluster.endpoints().get(0);
  }

  private static void stallAndRestart(EtcdMember member, List<RunningDriver> drivers)
      throws IOException {
    member.pause();
    round(
        "stalled",
        drivers,
        () -> {
          Sleep.of(STALL);
          member.resume();
        });
    round("resumed", drivers, () -> {});
    OpenSockets.killAndAwaitClosed(
        List.of(member), drivers.stream().map(RunningDriver::process).toList());
    round(
        "down",
        drivers,
        () -> {
          Sleep.of(OUTAGE);
          member.restart();
          member.awaitReady();
        });
    round("restarted", drivers, () -> {});
  }

  private static void round(String name, List<RunningDriver> drivers, Runnable meanwhile)
      throws IOException {
    for (RunningDriver driver : drivers) {
      driver.start(name);
    }
    meanwhile.run();
    for (RunningDriver driver : drivers) {
      driver.finish();
    }
  }
}
