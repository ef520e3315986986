package dev.rondo.etcd.kv.batch;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.wire.PutRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkWindowTest {
  private static final KeyRequest<?> LEASED =
      KeyRequest.put(PutRequest.newBuilder().setLease(1).build(), response -> true);

  @ParameterizedTest
  @CsvSource({"2, 0, 512", "800, 0, 512", "2, 15, 13", "800, 15, 13", "2, 500, 8"})
  void growsWithASlowDiskButNotWithSlowPuts(long millisPerBatch, long millisPerPut, int expected) {
    var window = new BulkWindow();

    int largest = 0;
    for (int i = 0; i < 20; i++) {
      window.batchEnded(ofMillis(millisPerBatch + millisPerPut * window.calls(LEASED)).toNanos());
      largest = Math.max(largest, window.calls(LEASED));
    }

    assertThat(largest).isEqualTo(expected);
  }
}
