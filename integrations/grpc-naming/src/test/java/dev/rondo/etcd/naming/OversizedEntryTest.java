package dev.rondo.etcd.naming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that no entry of the registry can fill the heap of a caller. */
@Slow
class OversizedEntryTest {
  private static final int LIMIT = 256 * 1024;

  @Test
  void rejectsMetadataThatExceedsTheEntrySizeLimit() {
    var address = new ServiceAddress("shop.invalid", 80, Map.of("large", "x".repeat(LIMIT)));

    assertThatThrownBy(() -> ServiceAddress.codec().encode(address))
        .hasMessageStartingWith(
            "a registry entry, including its metadata, must be at most 256 KiB");
  }

  @Test
  @Measured
  void decodesTheLargestEntryAndRejectsALargerOneInASmallHeap()
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
    arguments.addAll(JavaProgram.arguments(SmallCaller.class, List.of()));

    ProgramResult result = JavaProgram.run(arguments);

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(result.output()).contains("decoded shop.invalid:80", "rejected after ");
    Duration time = Duration.parse(result.output().split("rejected after ", 2)[1].strip());
    Timed.check(() -> assertThat(time).isLessThan(Duration.ofSeconds(1)));
  }

  static final class SmallCaller {
    private SmallCaller() {}

    public static void main(String[] arguments) {
      Codec<ServiceAddress> codec = ServiceAddress.codec();
      System.out.println("decoded " + codec.decode(entryOfAlmost(LIMIT)));
      Bytes oversized = entryOfAlmost(1_500_000); // what etcd accepts by default
      Duration time =
          Timed.timeOf(
              () ->
                  assertThatThrownBy(() -> codec.decode(oversized))
                      .isInstanceOf(IllegalArgumentException.class));
      System.out.println("rejected after " + time);
    }

    /** Empty objects take the most memory for each byte. */
    private static Bytes entryOfAlmost(int bytes) {
      String objects = "{},".repeat((bytes - 100) / 3);
      return Bytes.utf8("{\"Addr\":\"shop.invalid:80\",\"Metadata\":{\"a\":[" + objects + "{}]}}");
    }
  }
}
