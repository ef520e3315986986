package dev.rondo.etcd.benchmarks.setup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MemberMetricsTest {
  @Test
  void reportsTheNameOfAMissingMetric() {
    var metrics = new MemberMetrics("# TYPE watches gauge\nwatches_total 3\n");

    assertThatThrownBy(() -> metrics.value("watches")).hasMessage("etcd has no metric watches");
  }
}
