package dev.rondo.etcd.companion.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.lang.management.ManagementFactory;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A tenth of the million keys that must fit into 1 GiB. */
@Slow
@FullRun.Heavy
class MemoryTest {
  private static final int KEYS = Integer.getInteger("rondo.memory.keys", 100_000);
  private static final int VALUE_BYTES = 256;

  /**
   * Prints the memory that a store takes, and the size that it reports. Runs in a JVM of its own,
   * where no other test leaves memory behind that becomes free during the measurement.
   */
  static final class Measurement {
    private Measurement() {}

    /** Takes the number of keys, the number of their revisions, and whether to compact them. */
    public static void main(String[] arguments) {
      TextStore[] text = {new TextStore()};
      for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
        putAll(text[0], Integer.parseInt(arguments[0]));
      }
      if (Boolean.parseBoolean(arguments[2])) {
        text[0].store().compact(text[0].store().revision());
      }
      long told = text[0].store().sizeInUse();
      long used = usedBytes();
      text[0] = null;
      System.out.println(used - usedBytes());
      System.out.println(told);
    }

    private static void putAll(TextStore text, int keys) {
      for (int key = 0; key < keys; key++) {
        var name = TextStore.bytes("/registry/things/%09d".formatted(key));
        var value = ByteString.copyFrom(new byte[VALUE_BYTES]);
        text.write(txn -> txn.put(name, value, 0));
      }
    }

    private static long usedBytes() {
      System.gc();
      return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true"})
  void usesUnderAThousandBytesPerKeyRevisionAndEstimatesItsSize(
      int revisions, boolean isCompacted) {
    var arguments = Stream.of(KEYS, revisions, isCompacted).map(String::valueOf).toList();
    var printed =
        Command.run(JavaProgram.command(JavaProgram.arguments(Measurement.class, arguments)))
            .lines()
            .toList();
    long actual = Long.parseLong(printed.get(0));
    long told = Long.parseLong(printed.get(1));

    System.out.printf(
        "%d keys, %d revisions, compacted %b: %d bytes each, told %d%n",
        KEYS, revisions, isCompacted, actual / KEYS, told / KEYS);
    assertThat(actual / KEYS).isLessThan(isCompacted ? 1000 : revisions * 1000L);
    assertThat(told).isBetween(actual * 3 / 4, actual * 4 / 3);
  }
}
