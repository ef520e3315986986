package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests a version of etcd that names its leader only to administrators. */
@FullRun.Scenarios
class UnnamedLeaderTest {
  private static final String MEGABYTE = "x".repeat(1_000_000);

  /** Less than the 24 s that a megabyte gets on an unknown line. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void largeWritesFailOverFromAFrozenLeaderAfterAnElection() {
    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.6.8").cluster().members(3))) {
      guarded.cluster.members().forEach(EtcdMember::awaitApplied);
      try (Etcd etcd = guarded.alice()) {
        await()
            .until(
                () ->
                    Stream.generate(() -> etcd.kv().put("a/key", "small").header().memberId())
                            .limit(3)
                            .distinct()
                            .count()
                        == 3);
        var kv = etcd.kv().async().with(call -> call.timeout(TIMEOUT).idempotent(true));

        guarded.cluster.leader().pause();
        var oneAtEachMember = Stream.generate(() -> kv.put("a/key", MEGABYTE)).limit(3).toList();

        assertThat(oneAtEachMember).allSatisfy(put -> assertThat(put).succeedsWithin(PATIENCE));
      }
    }
  }
}
