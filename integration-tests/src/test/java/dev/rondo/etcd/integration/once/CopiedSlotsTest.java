package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.integration.ProcessImage;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests exactly-once writes of two copies of one process image. */
class CopiedSlotsTest extends OneMember {
  private Etcd twin() {
    once.put("before", "");
    Etcd twin = builder().build();
    ProcessImage.copySlots(etcd.connection(), twin.connection());
    return twin;
  }

  @Test
  void clonedClientsWithTheSameRandomSeedLoseNoWrite() throws Exception {
    var result =
        JavaProgram.run(
            List.of(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SameSeedProgram.class.getName(),
                member.cluster().member(0).endpoint()));

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(plain.get(KeyRange.interval("0", ":")).count()).isEqualTo(20);
  }

  @Test
  void clonedClientsWithTheSameSlotsLoseNoWrite() {
    try (Etcd twin = twin()) {
      for (int i = 0; i < 10; i++) {
        once.put("key", "");
        twin.kv().put("key", "");
      }

      assertThat(version("key")).isEqualTo(20);
    }
  }

  @Test
  void onlyOneClonedClientWinsPutIfAbsent() {
    try (Etcd twin = twin()) {
      assertThat(once.putIfAbsent("owner", "me").succeeded()).isTrue();
      assertThat(twin.kv().putIfAbsent("owner", "me").succeeded()).isFalse();
    }
  }

  @Test
  void aClonedClientDoesNotTouchTheOriginalsSlots() {
    Etcd twin = twin();
    var put = attempts.applied(() -> once.async().put("key", ""));
    KeyValue marked = slots().get(0);

    twin.kv().put("other", "");
    twin.close();

    assertThat(slots()).containsExactly(marked);
    assertThat(put.retry().header().revision()).isEqualTo(marked.modRevision());
    assertThat(version("other")).isOne();
  }

  @Test
  void aClonedClientDoesNotAdoptASlotThatTheOriginalCreatedLater() {
    try (Etcd twin = twin()) {
      var first = attempts.applied(() -> once.async().put("key", ""));
      var second = attempts.applied(() -> once.async().put("key", ""));

      Stream.generate(() -> twin.kv().async().put("key", ""))
          .limit(4)
          .toList()
          .forEach(CompletableFuture::join);

      first.retry();
      second.retry();
      assertThat(version("key")).isEqualTo(6);
    }
  }

  @Test
  void aWriteSucceedsIfAClonedClientClosesDuringIt() {
    Etcd twin = twin();
    var put = attempts.applied(() -> once.async().put("key", ""));

    twin.close();

    assertThat(put.retry().header().revision())
        .isEqualTo(plain.get("key").orElseThrow().modRevision());
    assertThat(version("key")).isOne();
  }
}
