package dev.rondo.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.rondo.etcd.simulation.SimulatedCluster;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests that changing a bound key stays cheap when a lease has many bound keys. The cost is
 * measured in allocated bytes, which, unlike time, do not depend on the machine.
 */
class ManyBoundKeysTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SelfHealingLease lease =
      LeaseClient.over(cluster.connect()).selfHealing(Duration.ofMinutes(10));

  @Test
  void changingOneKeyAllocatesLessThanTwiceAsMuchWithThousandsOfBoundKeys() {
    bytesPerChange(); // warm-up, so that class loading is not measured
    long alone = bytesPerChange();

    for (int i = 0; i < 3_000; i++) {
      lease.bind("other/" + i, "");
    }

    assertThat(bytesPerChange()).isLessThan(2 * alone);
    assertThat(lease.keys()).hasSize(3_001);
  }

  private long bytesPerChange() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 100; i++) {
      lease.bind("key", "value " + i);
    }
    return (threads.getCurrentThreadAllocatedBytes() - before) / 100;
  }
}
