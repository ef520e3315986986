package dev.rondo.etcd.companion;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.console.ConsoleClient;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clusters come and go. */
@Timeout(600)
@Slow
class CompanionLeakTest {
  /**
   * What Ratis (eight timers), the clients' gRPC, Netty, Awaitility and the JDK keep for the JVM.
   */
  private static final Pattern STAYING =
      Pattern.compile(
          "timer[0-7]|grpc-.*|globalEventExecutor.*|awaitility-.*|ForkJoinPool.*"
              + "|CompletableFutureDelayScheduler|process reaper");

  private static final int CLUSTERS = Lengths.of(8, 200);

  @TempDir private Path directory;

  @Test
  void closesTheConsoleWhileItsEventLoopIsBusy() throws Exception {
    try (var cluster = CompanionCluster.builder().console(0, ConsoleClient.TOKEN).start()) {
      var console = new ConsoleClient(cluster);
      int port = console.port();
      try (var viewer = console.send("GET /events")) {
        assertThat(viewer.getInputStream().readNBytes(12)).asString(US_ASCII).endsWith("200");
        cluster.member(0).kill(); // which needs the loops
        for (var loop : cluster.loops()) {
          var busy = new CountDownLatch(1);
          loop.execute(
              () -> {
                busy.countDown();
                await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .until(loop::isShuttingDown);
              });
          busy.await();
        }

        cluster.close();

        assertThatNoException().isThrownBy(viewer.getInputStream()::readAllBytes);
      }
      assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void leaksNoThreadsPortsOrFiles() throws IOException {
    startAndStop(0); // what the JVM keeps for good is there after the first
    var threads = threads();
    int descriptors = descriptors().size();

    for (int i = 1; i <= CLUSTERS; i++) {
      startAndStop(i);
    }

    await().untilAsserted(() -> assertThat(threads()).isSubsetOf(threads));
    assertThat(descriptors().size()).isLessThanOrEqualTo(descriptors + 2);
  }

  private void startAndStop(int number) {
    int members = number % 4 == 3 ? 3 : 1;
    var builder = CompanionCluster.builder().members(members);
    if (number % 3 == 0) {
      builder.dataDir(directory.resolve("of " + members)).snapshotEntries(2);
    }
    if (number % 2 == 0) {
      builder.front(number % 4 == 0 ? CompanionFront.REQUESTS : CompanionFront.CONNECTIONS);
    }
    try (var cluster = builder.start();
        var client =
            CompanionClient.of(cluster.frontEndpoint().orElse(cluster.member(0).endpoint()))) {
      client.put("key", "value");
      if (members > 1) {
        cluster.leader().kill();
      }
    }
  }

  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> !STAYING.matcher(name).matches())
        .collect(Collectors.toSet());
  }

  private static List<Path> descriptors() throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      return open.toList();
    }
  }
}
