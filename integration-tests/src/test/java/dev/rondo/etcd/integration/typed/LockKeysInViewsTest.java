package dev.rondo.etcd.integration.typed;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedPage;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests typed views whose prefix also covers the names of locks. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class LockKeysInViewsTest {
  private static final String WARNING = "looks like the key of a lock or an election";

  @Parameter SingleMember member;
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private Etcd etcd;
  private String prefix;
  private CoordinationClient locks;
  private TypedKv<String> text;
  private TypedKv<Long> numbers;
  private LeaseId lease;
  private String leaseName;

  @BeforeEach
  void putARecord() {
    etcd = Etcd.builder().endpoints(member.cluster().endpoints()).build();
    prefix = member.newPrefix();
    locks = member.client().coordination().namespace(prefix);
    text = etcd.kv().typed(prefix, Codec.utf8());
    numbers = etcd.kv().typed(prefix, Codec.int64());
    lease = member.leases().grant(Duration.ofMinutes(5)).id();
    leaseName = Long.toString(lease.value(), 16);
    text.put("17", "5");
  }

  @AfterEach
  void close() {
    etcd.close();
  }

  @Test
  void listsAndPagesSkipTheKeysOfLocksReadLocksAndSemaphores() {
    text.put("20", "6");
    List<HeldLock> held =
        List.of(
            locks.lock("17").acquire(PATIENCE),
            locks.withHolderName("host-7").readLock("18").acquire(PATIENCE),
            locks.semaphore("19", 2).acquire(PATIENCE));

    assertThat(text.list()).isEqualTo(Map.of("17", "5", "20", "6"));
    assertThat(numbers.list()).isEqualTo(Map.of("17", 5L, "20", 6L));
    TypedPage<Long> onlyLocks = numbers.pageAfter("17", 3);
    assertThat(onlyLocks.values()).isEmpty();
    assertThat(numbers.pageAfter(onlyLocks.next().orElseThrow(), 3).values())
        .containsOnlyKeys("20");
    assertThat(log.text()).doesNotContain(WARNING);
    held.forEach(HeldLock::close);
  }

  @Test
  void watchesAndCachesSkipTheCreationAndDeletionOfLockKeys() {
    List<String> watched = new CopyOnWriteArrayList<>();
    List<String> cached = new CopyOnWriteArrayList<>();
    text.watch(change -> watched.add(change.key()));
    HeldLock early = locks.lock("17").acquire(PATIENCE);
    TypedCache<String> cache = text.cache();
    cache.onChange(change -> cached.add(change.key()));
    assertThat(cache.values()).containsOnlyKeys("17");

    locks.lock("18").acquire(PATIENCE).close();
    early.close();
    text.put("last", "");

    await().until(() -> watched.contains("last") && cached.contains("last"));
    assertThat(watched).containsExactly("last");
    assertThat(cached).containsExactly("17", "last");
  }

  @Test
  void recordsThatResembleLockKeysAreNeverSkipped() {
    List<String> watched = new CopyOnWriteArrayList<>();
    text.watch(change -> watched.add(change.key()));
    String number = "-123456789012345678";
    text.put("a/" + leaseName, "", put -> put.lease(lease));
    text.put("b/" + leaseName + number + "0", "a value", put -> put.lease(lease));
    text.put("c/" + leaseName + number, "");
    text.put("d/abc" + number, "", put -> put.lease(lease));
    text.put("e/" + leaseName + "-1", "", put -> put.lease(lease));

    Map<String, String> records = text.list();
    assertThat(text.cache().values()).isEqualTo(records);
    records.keySet().forEach(text::delete);
    text.put("last", "");

    assertThat(records).hasSize(6);
    await().until(() -> watched.contains("last"));
    assertThat(watched).hasSize(5 + 6 + 1);
  }

  @Test
  void aRegistrationThatIsNamedAfterItsLeaseCausesNoWarning() {
    text.put(leaseName, "10.0.0.7", put -> put.lease(lease));

    assertThat(text.list()).containsKey(leaseName);
    assertThat(log.text()).doesNotContain(WARNING);
    assertThatThrownBy(numbers::list).isInstanceOf(DecodingException.class);
  }

  @Test
  void theKeysOfAnElectionAreSkipped() {
    List<String> watched = new CopyOnWriteArrayList<>();
    text.watch(change -> watched.add(change.key()));

    try (Leadership leadership = locks.election("18").campaign("1", PATIENCE)) {
      leadership.proclaim("2");

      assertThat(numbers.list()).containsOnlyKeys("17");
      assertThat(numbers.cache().values()).containsOnlyKeys("17");
    }

    text.put("last", "");
    await().until(() -> watched.contains("last"));
    assertThat(watched).containsExactly("last");
    assertThat(log.text()).doesNotContain(WARNING);
  }

  @Test
  void theKeyOfAGoLockCausesOneWarningAndDoesNotFailAList() {
    text.put("17/" + leaseName, "", put -> put.lease(lease));

    assertThat(numbers.list()).containsOnlyKeys("17");
    assertThat(numbers.cache().values()).containsOnlyKeys("17");
    assertThat(text.list()).hasSize(2);

    assertThat(log.text()).containsOnlyOnce(WARNING);
  }
}
