package dev.rondo.etcd.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.LeaseClient;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who is listed as a holder of a lock. */
class LockHoldersTest extends TwoProcesses {
  private CoordinationClient as(String name) {
    return first.withHolderName(name);
  }

  private static List<String> names(Lock lock) {
    return lock.holders().stream().map(holder -> holder.name().orElse("?")).toList();
  }

  @Test
  void anExclusiveLockListsItsHolderButNotItsWaiters() {
    Lock seen = second.lock("a");
    assertThat(seen.holders()).isEmpty();
    HeldLock held = as("host-1").lock("a").acquire(FOREVER);
    var next = queueFor(as("host-2").lock("a"));

    LockHolder holder = seen.holders().get(0);
    KeyValue stored = kv.get(holder.key()).orElseThrow();

    assertThat(seen.holders())
        .containsExactly(
            new LockHolder(
                Optional.of("host-1"), stored.key(), stored.lease(), held.token(), false));
    held.close();
    cluster.await(next);
    assertThat(names(seen)).containsExactly("host-2");
  }

  @Test
  void listsOnlyTheReadersAheadOfTheFirstWaitingWriter() {
    HeldLock one = as("r1").readLock("a").acquire(FOREVER);
    HeldLock two = as("r2").readLock("a").acquire(FOREVER);
    var writer = queueFor(as("w").lock("a"));
    var unused = queueFor(as("r3").readLock("a"));

    assertThat(names(second.lock("a"))).containsExactly("r1", "r2");
    assertThat(second.readLock("a").holders()).hasSize(2).allMatch(LockHolder::isReader);
    one.close();
    two.close();
    cluster.await(writer);
    assertThat(names(second.readLock("a"))).containsExactly("w");
  }

  @Test
  void aSemaphoreListsHoldersByTheirPermitCountNotTheCallers() {
    as("one").semaphore("a", 2).acquire(FOREVER);
    first.semaphore("a", 2).acquire(FOREVER);
    var unused = queueFor(as("three").semaphore("a", 2));

    assertThat(names(second.semaphore("a", 2))).containsExactly("one", "?");
    assertThat(names(second.semaphore("a", 5))).containsExactly("one", "?");
  }

  @Test
  void aHolderNameDoesNotChangeTheStoredSemaphoreValue() {
    as("one").semaphore("a", 2).acquire(FOREVER);

    LockHolder holder = second.semaphore("a", 2).holders().get(0);

    assertThat(kv.get(holder.key()).orElseThrow().value().utf8()).isEqualTo("permits: 2");
  }

  @Test
  void aPermitMismatchErrorReportsBothPermitCounts() {
    first.semaphore("a", 3).acquire(FOREVER);

    assertThatThrownBy(() -> second.semaphore("a", 5).acquire(FOREVER))
        .hasMessageContaining("the number of permits is 5 here, but 3 for the current holders");
  }

  @Test
  void listsAGoClientHolderWithoutANameAndIgnoresUnrelatedKeys() {
    LeaseId lease = LeaseClient.over(cluster.connect()).grant(FOREVER).id();
    kv.put("a/data", "");
    as("of a longer name").lock("a/b").acquire(FOREVER);
    kv.put("a/" + Long.toString(lease.value(), 16), "", put -> put.lease(lease));

    assertThat(names(second.lock("a"))).containsExactly("?");
  }

  @Test
  void derivedClientsAndReentrantLocksInheritTheHolderName() {
    String name = "jörg@10.0.0.7:8080 -1@";

    as(name).namespace("n/").withTtl(TTL).with(call -> {}).reentrantLock("a").lock();

    assertThat(names(second.namespace("n/").lock("a"))).containsExactly(name);
  }

  @Test
  void aTimeoutMessageIncludesTheHolderName() {
    as("host-1").lock("a").acquire(FOREVER);

    assertThatThrownBy(() -> second.lock("a").acquire(ofSeconds(1)))
        .hasMessageContaining("@host-1 to be deleted");
  }

  @Test
  void aNamedKeyThatARestoreBringsBackIsDeleted() {
    HeldLock held = as("host-1").lock("a").acquire(FOREVER);
    var backup = cluster.consensus().backup();
    held.close();
    as("host-1").lock("b").acquire(FOREVER);
    List<Long> session = cluster.consensus().leaseIds();

    cluster.restore(backup);
    assertThat(names(second.lock("a"))).containsExactly("host-1");
    cluster.advance(TTL);

    assertThat(second.lock("a").holders()).isEmpty();
    assertThat(cluster.consensus().leaseIds()).isEqualTo(session);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/b", "a\nb", "\ud800"})
  void refusesANameThatDoesNotFitIntoAKey(String name) {
    assertThatIllegalArgumentException().isThrownBy(() -> as(name));
  }
}
