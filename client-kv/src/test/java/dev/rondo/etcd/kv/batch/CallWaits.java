package dev.rondo.etcd.kv.batch;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The latencies of a set of calls, both successful and failed.
 *
 * @param nanos the latency of each call, in ascending order
 */
record CallWaits(List<Long> nanos, int failed) {
  static final CallWaits NONE = new CallWaits(List.of(), 0);

  CallWaits {
    nanos = nanos.stream().sorted().toList();
  }

  CallWaits plus(CallWaits other) {
    return new CallWaits(
        Stream.concat(nanos.stream(), other.nanos.stream()).toList(), failed + other.failed);
  }

  double meanMillis() {
    return nanos.stream().mapToLong(Long::longValue).average().orElseThrow() / 1e6;
  }

  double percentileMillis(int percent) {
    return nanos.get((nanos.size() - 1) * percent / 100) / 1e6;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "mean %.1f ms, 99%% %.0f ms, longest %.0f ms, %d of %d failed",
        meanMillis(),
        percentileMillis(99),
        percentileMillis(100),
        failed,
        nanos.size());
  }
}
