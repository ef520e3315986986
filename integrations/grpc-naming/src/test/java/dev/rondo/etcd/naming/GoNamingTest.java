package dev.rondo.etcd.naming;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.TestLog;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests both directions against a program that uses etcd's own Go packages, on real etcd. */
@Slow
@Timeout(600)
@FullRun.BeforeRelease
class GoNamingTest {
  /** Has the versions of the newest etcd's modules. */
  private static final String GO_MODULE = "../../.ci/etcd";

  @TempDir private static Path folder;

  @AutoClose private final EtcdCluster cluster = EtcdBackend.real().get(0).cluster().start();
  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();

  @BeforeAll
  static void buildThePeer() throws IOException, InterruptedException {
    String source = Path.of("src/test/go/peer.go").toAbsolutePath().toString();
    if (go("mod", "download", "go.etcd.io/etcd/client/v3") != 0) {
      throw new MissingPrerequisite("a Go that can build etcd");
    }
    assertThat(go("build", "-o", folder.resolve("peer").toString(), source)).isZero();
  }

  private static int go(String... arguments) throws IOException, InterruptedException {
    return new ProcessBuilder(
            Stream.concat(Stream.of(OutsideProgram.GO.require()), Stream.of(arguments)).toList())
        .directory(new File(GO_MODULE))
        .redirectError(TestLog.ofPrograms())
        .start()
        .waitFor();
  }

  private List<String> peer(String role, String target) {
    return List.of(folder.resolve("peer").toString(), cluster.endpoints().get(0), role, target);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "services/"})
  void goCallsAServerThatJavaHasRegistered(String root) {
    try (CountingServer java = new CountingServer()) {
      var address =
          new ServiceAddress("127.0.0.1", java.server.getPort(), Map.of("zone", "\"süd\""));
      EtcdNaming.over(etcd, root)
          .register("orders", java.server, address)
          .registration()
          .awaitRegistered(ofSeconds(30));

      String output = Command.run(peer("call", root + "orders"));

      assertThat(java.calls).hasValue(1);
      assertThat(output).contains(address + " map[zone:\"süd\"]");
    }
  }

  @Test
  void javaCallsAServerThatGoHasRegisteredUntilTheServerDeregisters()
      throws IOException, InterruptedException {
    Subscription resolver = EtcdNaming.over(etcd, "").installResolver();
    ManagedChannel channel =
        Grpc.newChannelBuilder("etcd:///orders", InsecureChannelCredentials.create()).build();
    Process go =
        new ProcessBuilder(peer("serve", "orders")).redirectError(TestLog.ofPrograms()).start();
    try (resolver) {
      await().until(() -> CountingServer.call(channel).isOk());
      KeyValue entry = etcd.kv().get(KeyRange.prefix("orders/")).kvs().get(0);
      ServiceAddress address = entry.value(ServiceAddress.codec());
      assertThat(address.metadata()).isEqualTo(Map.of("language", "go"));
      assertThat(ServiceAddress.codec().encode(address)).isEqualTo(entry.value());

      go.getOutputStream().close();

      await()
          .untilAsserted(
              () ->
                  assertThat(CountingServer.call(channel).getDescription())
                      .contains("has no instances"));
    } finally {
      channel.shutdownNow();
      go.destroyForcibly().waitFor();
    }
  }
}
