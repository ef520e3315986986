package dev.rondo.etcd.examples.observability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what the example prints. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
class ObservabilityTest {
  private static String output() throws Exception {
    PrintStream console = System.out;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(bytes, true, UTF_8));
    try {
      Observability.main(new String[0]);
    } finally {
      System.setOut(console);
    }
    console.print(bytes.toString(UTF_8));
    return bytes.toString(UTF_8);
  }

  @Test
  void theTraceHasOneSpanForEachCallAndTheMetersCountThem() throws Exception {
    assertThat(output())
        .containsPattern(
            "checkout: .*\\R  etcd counter: .*\\R  etcd put: .* after .*\\Retcd.client")
        .contains(
            "etcd.client.calls put OK: 101,",
            "etcd.client.retries: ",
            "etcd.client.leases.margin: ")
        .doesNotContain("orders", "invoice");
  }
}
