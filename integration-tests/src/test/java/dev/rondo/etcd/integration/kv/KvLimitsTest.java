package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests compacted revisions and the limits for sizes. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class KvLimitsTest {
  private static final int MEBIBYTE = 1 << 20;

  private final SingleMember etcd;
  private final KvClient kv;
  private final String key;

  KvLimitsTest(SingleMember etcd) {
    this.etcd = etcd;
    this.kv = etcd.kv();
    this.key = etcd.newPrefix() + "a";
  }

  private EtcdException failureOfReading(Revision revision) {
    return catchThrowableOfType(
        EtcdException.class, () -> kv.get(key, get -> get.revision(revision)));
  }

  @Test
  void compactionMakesEarlierRevisionsUnreadable() {
    Revision first = kv.put(key, "1").header().revision();
    Revision second = kv.put(key, "2").header().revision();
    kv.put(key, "3");

    kv.compact(second);

    assertThat(failureOfReading(first).code()).isEqualTo(Code.COMPACTED);
    assertThat(kv.get(KeyRange.key(key), get -> get.revision(second)).kvs())
        .extracting(then -> then.value().utf8())
        .containsExactly("2");
    assertThat(kv.get(key).orElseThrow().value()).isEqualTo(Bytes.utf8("3"));
    assertThatThrownBy(() -> kv.scan(KeyRange.key(key), scan -> scan.revision(first)))
        .isInstanceOfSatisfying(
            EtcdException.class, failure -> assertThat(failure.code()).isEqualTo(Code.COMPACTED));
  }

  @Test
  void rejectsCompactingTheSameRevisionTwice() {
    Revision revision = kv.put(key, "1").header().revision();
    kv.compact(revision, compact -> compact.physical());

    EtcdException failure = catchThrowableOfType(EtcdException.class, () -> kv.compact(revision));

    assertThat(failure.code()).isEqualTo(Code.COMPACTED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.attempts()).isEqualTo(1);
  }

  @Test
  void rejectsReadingOrCompactingAFutureRevision() {
    Revision future = Revision.of(kv.put(key, "1").header().revision().value() + 1000);

    EtcdException compacting = catchThrowableOfType(EtcdException.class, () -> kv.compact(future));

    assertThat(failureOfReading(future).code()).isEqualTo(Code.FUTURE_REVISION);
    assertThat(compacting.code()).isEqualTo(Code.FUTURE_REVISION);
    assertThat(compacting.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void rejectsCompactingRevisionZero() {
    assertThatThrownBy(() -> kv.compact(Revision.NONE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("compact needs a revision of at least 1, but was given Revision.NONE");
  }

  /**
   * etcd accepts requests of up to 1.5 MiB. Its gRPC server accepts half a MiB more, so that etcd
   * can reject them with its own error.
   */
  @ParameterizedTest
  @ValueSource(ints = {MEBIBYTE * 3 / 2 + 1, MEBIBYTE * 3, MEBIBYTE * 20})
  void aRequestThatIsTooLargeIsRefused(int size) {
    EtcdException failure =
        catchThrowableOfType(
            EtcdException.class, () -> kv.put(Bytes.utf8(key), Bytes.of(new byte[size])));

    assertThat(failure.code()).isEqualTo(Code.REQUEST_TOO_LARGE);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.attempts()).isEqualTo(1);
    assertThat(kv.get(key)).isEmpty();
  }

  @Test
  void aFullStoreAllowsReadsAndDeletesButRejectsPuts() {
    try (EtcdCluster cluster = etcd.backend().cluster().quota(4 * MEBIBYTE).start();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KvClient full = client.kv();
      var lock = client.coordination().lock("lock");
      lock.acquire(Duration.ofSeconds(10)).close(); // opens the session
      Bytes mebibyte = Bytes.of(new byte[MEBIBYTE]);

      EtcdException failure =
          catchThrowableOfType(
              EtcdException.class,
              () -> {
                for (int i = 0; i < 200; i++) {
                  full.put(Bytes.utf8("large/" + i), mebibyte);
                }
              });

      assertThat(failure.code()).isEqualTo(Code.NO_SPACE);
      assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
      assertThat(failure.attempts()).isEqualTo(1);
      assertThatThrownBy(() -> lock.acquire(Duration.ofSeconds(10)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.NO_SPACE));
      assertThatThrownBy(() -> full.put("small", "x"))
          .isInstanceOfSatisfying(
              EtcdException.class, again -> assertThat(again.code()).isEqualTo(Code.NO_SPACE));
      long written = full.get(KeyRange.prefix("large/")).count();
      assertThat(written).isPositive();
      assertThat(full.delete(KeyRange.prefix("large/")).deleted()).isEqualTo(written);
    }
  }

  /** Requests that pass etcd's first check of the quota together are applied, and fail. */
  @Test
  void atTheQuotaFailedPutsThatExistReportUnknownOutcomeAndFailedGrantsLeakNoLease() {
    var builder = etcd.backend().cluster().quota(MEBIBYTE);
    if (etcd.backend().isReal()) {
      builder.flag("--backend-batch-limit=1"); // etcd sees the size of its store after each write
    }
    try (EtcdCluster cluster = builder.start();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Bytes value = Bytes.of(new byte[MEBIBYTE / 8]);
      List<CompletableFuture<?>> puts = new ArrayList<>();
      List<CompletableFuture<LeaseGrant>> grants = new ArrayList<>();

      for (int i = 0; i < 40; i++) {
        puts.add(client.kv().async().put(Bytes.utf8("large/" + i), value));
        grants.add(client.leases().async().grant(Duration.ofHours(1)));
      }

      for (int i = 0; i < puts.size(); i++) {
        Throwable failure = puts.get(i).handle((put, failed) -> failed).join();
        if (failure != null && client.kv().get("large/" + i, get -> get.keysOnly()).isPresent()) {
          assertThat(failure).as("the key exists").isInstanceOf(OutcomeUnknownException.class);
        }
      }
      List<LeaseId> granted =
          grants.stream()
              .map(grant -> grant.thenApply(LeaseGrant::id).exceptionally(e -> LeaseId.NONE).join())
              .filter(id -> !id.isNone())
              .toList();
      assertThat(client.leases().list()).containsExactlyInAnyOrderElementsOf(granted);
    }
  }

  @Test
  void aWriteTransactionThatReadsAnUnavailableRevisionIsNotApplied() {
    Revision compacted = kv.put(key, "1").header().revision();
    kv.compact(kv.put(key, "2").header().revision());

    for (Revision missing : List.of(compacted, Revision.of(Long.MAX_VALUE))) {
      Op read = Op.get(key, get -> get.revision(missing));
      Op write = Op.put(key, "3");

      assertThat(outcomeOf(Txn.of(write, read))).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(outcomeOf(Txn.of(read))).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(outcomeOf(Txn.of(write, Op.get(key), Op.txn(Txn.of(read)))))
          .isEqualTo(WriteOutcome.NOT_APPLIED);
    }
  }

  private WriteOutcome outcomeOf(Txn failing) {
    return catchThrowableOfType(EtcdException.class, () -> kv.txn(failing)).outcome();
  }
}
