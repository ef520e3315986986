package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs clients in a small heap, with the direct memory that a buildpack gives them. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@FullRun.Heavy
class SmallMemoryTest {
  private static final int SMALL_VALUES = 12_000;
  private static final int LARGE_VALUES = 700;
  private static final Bytes LARGE = Bytes.of(new byte[100_000]);

  @Parameter SingleMember member;

  /** Small values come first, and the large ones together are larger than the heap. */
  @BeforeParameterizedClassInvocation
  static void fill(SingleMember member) {
    member.kv().putAll(entries("k/a/", SMALL_VALUES, Bytes.of(new byte[1_000])));
    member.kv().putAll(entries("k/b/", LARGE_VALUES, LARGE));
  }

  private static List<Map.Entry<Bytes, Bytes>> entries(String prefix, int count, Bytes value) {
    return IntStream.range(0, count)
        .mapToObj(i -> Map.entry(Bytes.utf8(prefix + i), value))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void runsWithA64MbHeapAnd10MbOfDirectMemory(MemoryUse use) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("-Xmx64m", "-XX:MaxDirectMemorySize=10M", "-XX:+ExitOnOutOfMemoryError"));
    arguments.addAll(
        JavaProgram.arguments(
            MemoryUse.class, List.of(use.name(), member.cluster().member(0).endpoint())));

    ProgramResult result = JavaProgram.run(arguments);

    assertThat(result.code()).as(result.output()).isZero();
  }

  enum MemoryUse {
    SCAN_AND_CACHE {
      @Override
      void run(KvClient kv) {
        assertThat(kv.scan(KeyRange.prefix("k/")).stream().count())
            .isEqualTo(SMALL_VALUES + LARGE_VALUES);
        assertThat(kv.cache(KeyRange.prefix("k/a/")).snapshot().map()).hasSize(SMALL_VALUES);
      }
    },
    CATCHING_UP {
      @Override
      void run(KvClient kv) {
        var puts = new AtomicLong();
        kv.watch(
            KeyRange.prefix("k/b/"),
            options -> options.startRevision(Revision.of(1)),
            batch ->
                puts.addAndGet(
                    batch.events().stream().filter(WatchEvent.Put.class::isInstance).count()));
        await().until(() -> puts.get() == LARGE_VALUES);
      }
    },
    PUTS_BESIDE_A_GET_THAT_CANNOT_FIT {
      @Override
      void run(KvClient kv) {
        var tooLarge = kv.async().get(KeyRange.prefix("k/"));
        var puts =
            IntStream.range(0, 120)
                .mapToObj(i -> kv.async().put(Bytes.utf8("other"), LARGE))
                .toList();

        assertThatThrownBy(tooLarge::join)
            .cause()
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.RESPONSE_TOO_LARGE))
            .hasMessageContainingAll("maxResponseBytes", "-Xmx");
        puts.forEach(CompletableFuture::join);
        assertThat(kv.get(KeyRange.prefix("k/a/")).kvs()).hasSize(SMALL_VALUES);
      }
    };

    abstract void run(KvClient kv);

    public static void main(String[] arguments) {
      try (Etcd etcd = Etcd.builder().endpoints(arguments[1]).build()) {
        valueOf(arguments[0]).run(etcd.kv().with(call -> call.timeout(Duration.ofSeconds(30))));
      }
    }
  }
}
