package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@code putAll} needs little memory. A short run has a quarter of the keys and heap.
 */
@FullRun.Heavy
class MillionKeysTest {
  private static final int KEYS = Lengths.of(250_000, 1_000_000);
  private static final int HEAP_MEGABYTES = Lengths.of(32, 128);

  @Test
  void importsAMillionKeysWithA128MegabyteHeap() throws Exception {
    try (EtcdCluster cluster = EtcdBackend.real().get(0).cluster().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      List<String> arguments = new ArrayList<>(List.of("-Xmx" + HEAP_MEGABYTES + "m"));
      arguments.addAll(
          JavaProgram.arguments(
              Importer.class, List.of(cluster.member(0).endpoint(), String.valueOf(KEYS))));

      ProgramResult result = JavaProgram.run(Duration.ofMinutes(5), List.of(), arguments);

      System.out.print(result.output());
      assertThat(result.code()).as(result.output()).isZero();
      assertThat(etcd.kv().get(KeyRange.all(), GetOptions::countOnly).count()).isEqualTo(KEYS);
    }
  }

  /** Puts keys with values of 200 bytes, which would not fit into its heap, and prints its pace. */
  static final class Importer {
    private Importer() {}

    @SuppressWarnings("StreamToIterable") // putAll reads it once
    public static void main(String[] arguments) {
      int count = Integer.parseInt(arguments[1]);
      long start = System.nanoTime();
      IntFunction<Map.Entry<Bytes, Bytes>> entry =
          i -> {
            if ((i + 1) % (count / 4) == 0) {
              long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
              System.out.println("putAll: " + (i + 1) + " keys after " + millis + " ms");
            }
            return Map.entry(Bytes.utf8("orders/" + i), Bytes.utf8("v".repeat(200)));
          };
      try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build()) {
        etcd.kv().putAll(IntStream.range(0, count).mapToObj(entry)::iterator);
      }
    }
  }
}
