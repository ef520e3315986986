package dev.rondo.etcd.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.utility.DockerImageName;

@Slow
@NeedsEngine
class EtcdContainerTest {
  @AutoClose private final EtcdContainer server = new EtcdContainer(TestImage.name());

  @Test
  void isHealthyWhenStartReturnsAndAppliesTheGivenFlags() {
    server.withFlags("--max-txn-ops=1").start();

    assertThat(StatusPages.isHealthy(server.endpoint())).isTrue();
    try (Etcd etcd = Etcd.builder().endpoints(server.endpoint()).build()) {
      assertThatThrownBy(() -> etcd.kv().txn(Txn.of(Op.get("a"), Op.get("b"))))
          .hasMessageContaining("too many operations");
    }
    assertThatThrownBy(() -> server.withFlags("--max-txn-ops=2"))
        .hasMessage("withFlags must be called before start()");
  }

  @Test
  void keepsItsEndpointAndItsDataThroughEachKindOfRestart() {
    server.start();
    try (Etcd etcd = Etcd.builder().endpoints(server.endpoint()).build()) {
      etcd.kv().put("orders/17", "paid");

      for (Runnable end : List.<Runnable>of(server::kill, server::terminate)) {
        server.pause();
        end.run();
        end.run();
        assertThat(server.isRunning()).isFalse();
        assertThatThrownBy(server::pause).hasMessageContaining("etcd is not running");
        server.restart();
        server.awaitHealthy();
        assertThat(etcd.kv().get("orders/17")).isPresent();
      }
      server.restart();
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Test
  void retriesWithAnotherPortIfTheFirstIsInUse() {
    server.start();
    var ports =
        IntStream.of(server.getMappedPort(EtcdContainer.CLIENT_PORT), HostPorts.choose())
            .iterator();
    DockerImageName image = DockerImageName.parse(TestImage.name());

    try (var second = new EtcdContainer(image, "etcd", List.of("etcd"), ports::nextInt)) {
      second.start();

      assertThat(second.endpoint()).isNotEqualTo(server.endpoint());
    }
  }

  @Test
  void anUnknownFlagIsReportedWithEtcdsOwnErrorOutput() {
    server.withFlags("--no-such-flag");

    assertThatThrownBy(server::start)
        .isInstanceOf(ContainerLaunchException.class)
        .hasMessageStartingWith("etcd did not start. Its output was:")
        .hasMessageContaining("flag provided but not defined: -no-such-flag");
  }

  @Test
  void aMemberThatIsNotHealthyInTimeIsReportedAndRemoved() {
    server
        .withFlags("--election-timeout=50000", "--initial-election-tick-advance=false")
        .withStartupTimeout(Duration.ofMillis(1));

    assertThatThrownBy(server::start)
        .isInstanceOf(ContainerLaunchException.class)
        .hasMessageStartingWith("etcd is not healthy after 1 ms");
    assertThat(server.getContainerId()).isNull();
  }

  @Test
  void anImageWithoutEtcdIsReportedWithThePathThatItLacks() {
    try (var wrong = new EtcdContainer(TestImage.withoutEtcd())) {
      assertThatThrownBy(wrong::start)
          .isInstanceOf(ContainerLaunchException.class)
          .hasMessageContaining("/usr/local/bin/etcd");
    }
  }
}
