package dev.rondo.etcd.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.kv.write.LatestLeases.WrittenLease;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LatestLeasesTest {
  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler = new ExecutorScheduler(time, time::nanoTime, () -> 0);
  private final LatestLeases leases = new LatestLeases(scheduler);
  private final List<Long> released = new ArrayList<>();

  @Test
  void onlyTheNewestReplacedLeasesGetAGracePeriodBeforeRelease() {
    LongStream.range(0, 500).forEach(revision -> write("key", 0, revision));

    time.advance(LatestLeases.GRACE.minusNanos(1));
    assertThat(released).hasSize(499 - LatestLeases.MAX_FORMER);
    assertThat(releasedInTheEnd()).isEqualTo(LongStream.range(0, 499).boxed().toList());
  }

  @Test
  void releasesTheLeaseOfTheEarlierWriteEvenIfItsResponseComesLater() {
    write("key", 0, 8);
    write("key", 0, 7);

    assertThat(releasedInTheEnd()).containsExactly(7L);
  }

  @Test
  void aWriteAfterARestoreCountsAsNewerDespiteItsLowerRevision() {
    write("key", 0, 8);
    write("key", 1, 2);

    assertThat(releasedInTheEnd()).containsExactly(8L);
  }

  @Test
  void doesNotReleaseAnExpiredLease() {
    write("key", 0, 1);
    time.advance(Duration.ofSeconds(59));
    write("key", 0, 2);

    assertThat(releasedInTheEnd()).isEmpty();
  }

  @Test
  void forgetsTheKeyThatWasWrittenLongestAgo() {
    LongStream.rangeClosed(0, LatestLeases.CAPACITY).forEach(i -> write("key" + i, 0, i));

    write("key1", 0, Long.MAX_VALUE);
    write("key0", 0, Long.MAX_VALUE);

    assertThat(releasedInTheEnd()).containsExactly(1L);
  }

  /**
   * Records a write with a new lease, which expires in one minute and uses the write's revision as
   * its ID.
   */
  private void write(String key, int epoch, long revision) {
    var expiry = scheduler.deadline(TimeUnit.MINUTES.toNanos(1));
    var lease = new WrittenLease(revision, epoch, revision, expiry, /* mayBeRepeated= */ false);
    leases.written(List.of(ByteString.copyFromUtf8(key)), lease, released::add);
  }

  private List<Long> releasedInTheEnd() {
    time.advance(LatestLeases.GRACE);
    return released;
  }
}
