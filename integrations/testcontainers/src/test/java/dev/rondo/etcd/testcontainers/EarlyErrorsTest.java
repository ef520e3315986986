package dev.rondo.etcd.testcontainers;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are reported before an engine is needed. */
class EarlyErrorsTest {
  private static final String IMAGE = "localhost/never-started:1";

  private final EtcdContainer server = new EtcdContainer(IMAGE);
  private final EtcdContainerCluster cluster = new EtcdContainerCluster(IMAGE, 3);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "max-txn-ops=9|must have the form --name or --name=value, but was \"max-txn-ops=9\"",
        "--max-txn-ops 9|must have the form --name or --name=value",
        "--name=mine|--name must not be given, because the container sets it",
        "--config-file=/etcd.yml|etcd would ignore the flags that the container sets",
        "--auto-tls|does not support TLS",
        "--peer-cert-file=/a.pem|does not support TLS"
      })
  void aFlagThatCannotWorkIsRefused(String flag, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> server.withFlags(flag))
        .withMessageContaining(reason);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.withFlags(flag))
        .withMessageContaining(reason);
  }

  @Test
  void methodsFailWithAClearMessageBeforeTheContainerIsStarted() {
    Map<String, Runnable> methods =
        Map.of(
            "endpoint", server::endpoint,
            "kill", server::kill,
            "terminate", server::terminate,
            "restart", server::restart,
            "pause", server::pause,
            "resume", server::resume,
            "awaitHealthy", server::awaitHealthy);

    methods.forEach(
        (name, method) ->
            assertThatIllegalStateException()
                .isThrownBy(method::run)
                .withMessageStartingWith(name + "() needs a started container"));
    assertThatThrownBy(cluster::endpoints).hasMessageContaining("etcd-0 was not started");
    assertThatThrownBy(cluster::awaitHealthy).hasMessageContaining("etcd-0 was not started");
    assertThatThrownBy(cluster::awaitLeader).hasMessageContaining("0 of 3 members are running");
  }

  @Test
  void rejectsAnInvalidMemberCountOrIndex() {
    assertThatThrownBy(() -> new EtcdContainerCluster(IMAGE, 0))
        .hasMessage("members must be at least 1, but was 0");
    assertThatThrownBy(() -> cluster.member(3))
        .hasMessage("index must be between 0 and 2, but was 3");
  }

  @Test
  void reuseIsRefused() {
    assertThatThrownBy(() -> server.withReuse(true)).hasMessageContaining("cannot be reused");
  }
}
