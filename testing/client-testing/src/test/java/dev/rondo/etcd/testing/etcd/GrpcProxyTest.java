package dev.rondo.etcd.testing.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GrpcProxyTest {
  private final StatusProbe probe = new StatusProbe(Optional.empty());

  @Test
  void servesClientsUntilItIsKilledAndAfterARestart() {
    try (var cluster = EtcdBackend.processes().get(0).cluster().start();
        var proxy = GrpcProxy.start(cluster)) {
      assertThat(probe.isServing(proxy.endpoint())).isTrue();

      proxy.kill();
      assertThat(probe.isServing(proxy.endpoint())).isFalse();

      proxy.restart();
      assertThat(probe.isServing(proxy.endpoint())).isTrue();
    }
  }

  @Test
  void refusesClustersThatDoNotRunFromAnExecutable() {
    var settings =
        new ClusterSettings(
            new OtherLauncher(),
            1,
            Optional.empty(),
            Map.of(),
            false,
            false,
            false,
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            OptionalLong.empty(),
            List.of());
    try (var cluster = new EtcdCluster(settings)) {
      assertThatThrownBy(() -> GrpcProxy.start(cluster))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("only a local etcd executable has a gRPC proxy, the cluster runs on other");
    }
  }

  private static final class OtherLauncher implements Launcher {
    @Override
    public String kind() {
      return "other";
    }

    @Override
    public EtcdVersion version() {
      return EtcdVersion.parse("etcd Version: 3.5.0");
    }

    @Override
    public ClusterRunner cluster(ClusterConfig plan) {
      return new IndependentMembers(
          member -> {
            throw new UnsupportedOperationException();
          });
    }

    @Override
    public String etcdctl(List<String> arguments, List<Path> files) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void reportsTheLogPathIfStartupFails() {
    try (var cluster = EtcdBackend.processes().get(0).cluster().start()) {
      assertThatThrownBy(() -> GrpcProxy.start(cluster, List.of(), "--no-such-flag"))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageStartingWith("the gRPC proxy has ended, see ");
    }
  }
}
