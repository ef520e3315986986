package dev.rondo.etcd.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.EtcdException;
import org.junit.jupiter.api.Test;

/** Tests on simulated time whom the message of a timed-out acquisition names as the holder. */
class OwnHolderTest extends TwoProcesses {
  @Test
  void aDowngradeSaysThatThisClientHoldsTheLock() {
    first.lock("a").acquire(FOREVER);

    assertThat(timeoutOf(first.readLock("a")))
        .contains("this client itself holds the lock with this name; waited for a/")
        .doesNotContain("others hold it");
  }

  @Test
  void anUpgradeSaysThatThisClientHoldsTheReadLockEvenBehindAnotherReader() {
    first.readLock("a").acquire(FOREVER);
    second.readLock("a").acquire(FOREVER);

    assertThat(timeoutOf(first.withTtl(ofSeconds(20)).lock("a")))
        .contains("this client itself holds the read lock with this name")
        .doesNotContain("others hold it");
  }

  @Test
  void aNestedReadBehindAWaitingWriterSaysThatThisClientHoldsTheReadLock() {
    first.readLock("a").acquire(FOREVER);
    var unused = queueFor(second.lock("a"));

    assertThat(timeoutOf(first.readLock("a")))
        .contains("this client itself holds the read lock with this name")
        .doesNotContain("others hold it");
  }

  @Test
  void aReleasedLockAWaiterAndALockInAnotherNamespaceDoNotCountAsTheHolder() {
    first.lock("a").acquire(FOREVER).close();
    first.namespace("other/").lock("a").acquire(FOREVER);
    second.lock("a").acquire(FOREVER);
    var unused = queueFor(first.lock("a"));

    assertThat(timeoutOf(first.lock("a"))).contains("others hold it; waited for a/");
  }

  private static String timeoutOf(Lock lock) {
    return catchThrowableOfType(EtcdException.class, () -> lock.acquire(ofSeconds(1))).getMessage();
  }
}
