package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests exactly-once writes on servers that refuse slots, or have an older state of them. */
@Timeout(180)
class RefusedSlotsTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void theFirstWriteReportsTheMissingSlotPermission(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend)) {
      ConnectionBuilder<Etcd> alice =
          guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD).exactlyOnce();
      try (Etcd refused = alice.build();
          Etcd allowed = alice.slotPrefix("a/slots/").build()) {
        var failure =
            catchThrowableOfType(EtcdException.class, () -> refused.kv().put("a/key", ""));

        assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
        assertThat(failure)
            .hasMessageContainingAll("slotPrefix", "readwrite --prefix _rondo/slots/");
        assertThat(allowed.kv().putIfAbsent("a/key", "").succeeded()).isTrue();
        assertThat(
                catchThrowableOfType(EtcdException.class, () -> allowed.kv().put("public/key", ""))
                    .code())
            .isEqualTo(Code.PERMISSION_DENIED);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void onAFullStoreEveryOutcomeIsKnownAndDeletesWork(EtcdBackend backend) {
    UnansweredAttempts attempts = new UnansweredAttempts();
    try (EtcdCluster cluster = backend.cluster().quota(1 << 20).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .exactlyOnce()
                .calls(call -> call.timeout(Duration.ofMinutes(2)))
                .grpc(attempts.tuning())
                .build()) {
      KvClient kv = etcd.kv();
      var early = attempts.applied(() -> kv.async().put("early", ""));
      AtomicInteger successes = new AtomicInteger();

      var full =
          catchThrowableOfType(
              EtcdException.class,
              () -> {
                while (true) {
                  kv.put("key", "x".repeat(50_000));
                  successes.incrementAndGet();
                }
              });

      assertThat(full.code()).isEqualTo(Code.NO_SPACE);
      assertThat(full.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(kv.get("key").orElseThrow().version()).isEqualTo(successes.get());
      assertThat(early.retry().header().revision())
          .isEqualTo(kv.get("early").orElseThrow().modRevision());
      assertThat(kv.delete("key").deleted()).isOne();
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void writesContinueAfterARestore(EtcdBackend backend, @TempDir Path folder) {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).exactlyOnce().build()) {
      etcd.kv().put("key", "saved");
      Path backup = cluster.backUp(folder.resolve("backup"));
      etcd.kv().put("key", "undone");
      cluster.restore(backup);
      assertThat(etcd.kv().get("key").orElseThrow().version()).isOne();

      etcd.kv().put("key", "after");

      assertThat(etcd.kv().get("key").orElseThrow().version()).isEqualTo(2);
    }
  }
}
