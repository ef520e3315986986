package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.RepeatingProxy;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests exactly-once writes with the bugs and the tools of real etcd. */
@Timeout(180)
@FullRun.Scenarios
class EtcdSurroundingsTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private static ConnectionBuilder<Etcd> once(List<String> endpoints) {
    return Etcd.builder().endpoints(endpoints).exactlyOnce().calls(call -> call.timeout(LONG_WAIT));
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void aWriteThroughARetryingProxyDuringAQuorumLossHasAnUnknownOutcome(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        RepeatingProxy proxy = new RepeatingProxy(List.of(cluster.leader()));
        Etcd etcd = once(List.of(proxy.endpoint())).build()) {
      List<EtcdMember> followers = cluster.followers();
      etcd.kv().put("before", "");
      followers.forEach(EtcdMember::kill);

      // Longer than etcd's own timeout, after which the proxy's next try is refused.
      KvClient hasty = etcd.kv().with(call -> call.timeout(Duration.ofSeconds(10)));
      var first = catchThrowableOfType(EtcdException.class, () -> hasty.put("first", ""));
      followers.get(0).restart(); // the old leader has the longer log
      cluster.awaitHealthy(LONG_WAIT);
      etcd.kv().put("second", "");

      assertThat(etcd.kv().get("second")).isPresent();
      assertThat(first.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void aWriteThatIsTooLargeForNginxIsNotRetried(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().start();
        Nginx nginx = Nginx.start(cluster, "off");
        Etcd etcd = once(List.of(nginx.endpoint())).build()) {
      var failure =
          catchThrowableOfType(
              EtcdException.class, () -> etcd.kv().put("key", "x".repeat(1_200_000)));

      assertThat(failure.code()).isEqualTo(Code.REQUEST_TOO_LARGE);
      assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void makeMirrorSurvivesTheCloseOfABusyClient(EtcdBackend backend) throws IOException {
    UnansweredAttempts attempts = new UnansweredAttempts();
    try (EtcdCluster source = backend.cluster().start();
        EtcdCluster target = backend.cluster().start();
        Etcd writer = Etcd.builder().endpoints(source.endpoints()).build();
        Etcd reader = Etcd.builder().endpoints(target.endpoints()).build()) {
      writer.kv().put("first", "");
      Process mirror =
          new ProcessBuilder(
                  backend.etcdctl().program().toString(),
                  "--endpoints=" + source.endpoints().get(0),
                  "make-mirror",
                  target.endpoints().get(0))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        Polling.find("the first key", LONG_WAIT, () -> reader.kv().get("first"));
        try (Etcd busy = once(source.endpoints()).grpc(attempts.tuning()).build()) {
          Stream.generate(() -> attempts.delayed(() -> busy.kv().async().put("key", "")))
              .limit(256)
              .toList()
              .forEach(UnansweredAttempts.HeldWrite::retry);
          assertThat(writer.kv().get(OneMember.SLOTS).count()).isEqualTo(256);
        }
        Polling.await("no slots", LONG_WAIT, () -> writer.kv().get(OneMember.SLOTS).count() == 0);
        writer.kv().put("last", "");

        Polling.await(
            "the last key",
            LONG_WAIT,
            () -> !mirror.isAlive() || reader.kv().get("last").isPresent());
        assertThat(mirror.isAlive()).isTrue();
      } finally {
        mirror.destroyForcibly();
      }
    }
  }
}
