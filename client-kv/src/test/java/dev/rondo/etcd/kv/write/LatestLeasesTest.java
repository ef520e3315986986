package dev.rondo.etcd.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.kv.write.LatestLeases.WrittenLease;
import io.grpc.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatestLeasesTest {
  private final LatestLeases leases = new LatestLeases();

  @Test
  void theEarlierWriteLosesItsKeyEvenIfItsResponseComesLater() {
    assertThat(write("key", 0, 8)).isEmpty();
    assertThat(write("key", 0, 7)).contains(7L);
    assertThat(write("key", 0, 9)).contains(8L);
  }

  @Test
  void aWriteAfterARestoreIsLaterDespiteItsRevision() {
    assertThat(write("key", 0, 8)).isEmpty();
    assertThat(write("key", 1, 2)).contains(8L);
  }

  @Test
  void forgetsTheKeyThatWasWrittenLongestAgo() {
    for (int i = 0; i <= LatestLeases.CAPACITY; i++) {
      assertThat(write("key" + i, 0, i)).isEmpty();
    }

    assertThat(write("key1", 0, Long.MAX_VALUE)).contains(1L);
    assertThat(write("key0", 0, Long.MAX_VALUE)).isEmpty();
  }

  /** Returns the lease to revoke. Each has its revision as its id. */
  private Optional<Long> write(String key, int epoch, long revision) {
    var lease =
        new WrittenLease(
            revision,
            epoch,
            revision,
            Deadline.after(1, TimeUnit.DAYS),
            /* mayBeRepeated= */ false);
    return leases.replace(List.of(ByteString.copyFromUtf8(key)), lease).map(WrittenLease::id);
  }
}
