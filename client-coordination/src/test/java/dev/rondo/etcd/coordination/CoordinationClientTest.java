package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the behaviour of {@link CoordinationClient} that needs no running server. */
class CoordinationClientTest {
  @AutoClose
  private final Connection connection =
      Connection.builder().endpoints("http://127.0.0.1:1").build();

  private final CoordinationClient coordination = CoordinationClient.over(connection);

  @Test
  void refusesInvalidArgumentsAtOnce() {
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.lock(""));
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.readLock(""));
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.election(""));
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.group(""));
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.counter(""));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> coordination.semaphore("a", 0))
        .withMessage("permits must be at least 1, but was 0");
    assertThatIllegalArgumentException().isThrownBy(() -> coordination.counter("a").next(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> coordination.lock("a").acquire(Duration.ofSeconds(-1)));
  }

  @Test
  void acquireTimesOutWhileNoMemberIsReachable() {
    EtcdException failure =
        catchThrowableOfType(
            EtcdException.class, () -> coordination.lock("a").acquire(Duration.ofMillis(100)));

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure).hasMessageStartingWith("lock: not acquired within 100 ms");
  }

  @Test
  void aLockQueueContainsOnlyItsOwnContenderKeys() {
    QueueRole role = new QueueRole("lock", "a", 1, false, Bytes.EMPTY);

    List<KeyValue> queue =
        role.queue(
            List.of(
                kv("a/2f-1", 0x2f, 7),
                kv("a/r2f-2", 0x2f, 8), // a reader
                kv("a/3a", 0x3a, 9), // a contender that uses etcd's Go client
                kv("a/-3b", -0x3b, 10), // a contender whose lease has a negative ID
                kv("a/1-1", 0x1, 6),
                kv("a/b/2f-1", 0x2f, 5), // belongs to another lock, "a/b"
                kv("a/2f-3", 0, 4), // unrelated data without a lease
                kv("a/last", 0x2f, 3))); // unrelated data with a lease

    assertThat(queue)
        .extracting(kv -> kv.key().utf8())
        .containsExactly("a/1-1", "a/2f-1", "a/r2f-2", "a/3a", "a/-3b");
  }

  private static KeyValue kv(String key, long lease, long created) {
    Revision revision = Revision.of(created);
    return new KeyValue(Bytes.utf8(key), Bytes.EMPTY, revision, revision, 1, LeaseId.of(lease));
  }
}
