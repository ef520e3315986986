package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time the warning about locks that are held when the client is closed. */
class HeldAtCloseTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneWarningNamesEverythingThatIsHeld(boolean isGraceful) {
    first.lock("a").acquire(FOREVER).onLoss(() -> {});
    first.namespace("shop/").readLock("b").acquire(FOREVER);
    first.with(first.session(TTL)).semaphore("c", 2).acquire(FOREVER);
    CoordinationClient.over(connection).election("d").campaign("secret", FOREVER);

    if (isGraceful) {
      connection.close(TTL);
    }
    connection.close();
    connection.close();
    cluster.advance(TTL);

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains(
            "the client was closed while it still held",
            "the lock at KeyRange[prefix=\"a/\"]",
            "the read lock at KeyRange[prefix=\"shop/b/\"]",
            "the semaphore at KeyRange[prefix=\"c/\"]",
            "the election at KeyRange[prefix=\"d/\"]")
        .doesNotContain("secret");
  }

  @Test
  void holdsLocksCountsTheLocksOfTheWholeConnectionButNoLeaderships() {
    first.election("d").campaign("me", FOREVER);
    second.lock("other").acquire(FOREVER);
    assertThat(first.holdsLocks()).isFalse();

    HeldLock held = first.namespace("shop/").readLock("b").acquire(FOREVER);
    assertThat(first.holdsLocks()).isTrue();

    held.close();
    assertThat(first.holdsLocks()).isFalse();
  }

  @Test
  void theWarningIsOneShortLineForManyLocksWithLongNames() {
    for (int i = 0; i < 25; i++) {
      first.lock(i + "\n" + "x".repeat(2000)).acquire(FOREVER);
    }

    connection.close();

    assertThat(warnings()).singleElement().asString().contains("and 15 more").hasSizeLessThan(3500);
  }

  @Test
  void locksThatAreReleasedBeingReleasedLostOrAwaitedCauseNoWarning() {
    first.lock("released").acquire(FOREVER).close();
    first.lock("lost").acquire(FOREVER).onLoss(() -> {});
    kv.delete(KeyRange.prefix("lost/"));
    second.lock("awaited").acquire(FOREVER);
    var unused = queueFor(first.lock("awaited"));
    first.lock("cancelled").acquireAsync(FOREVER).cancel(true);
    HeldLock releasing = first.lock("releasing").acquire(FOREVER);
    Session session = first.session(TTL);
    first.with(session).lock("of-a-closed-session").acquire(FOREVER);
    session.close();

    var unusedRelease = releasing.closeAsync();
    connection.close();
    cluster.advance(TTL);

    assertThat(warnings()).isEmpty();
  }

  private List<String> warnings() {
    return log.text().lines().filter(line -> line.contains("WARN")).toList();
  }
}
