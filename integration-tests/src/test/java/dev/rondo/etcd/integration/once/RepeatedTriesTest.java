package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.testing.etcd.RepeatingProxy;
import dev.rondo.etcd.testing.etcd.RepeatingProxy.FirstTry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests exactly-once writes behind a proxy that repeats calls, unknown to the client. */
class RepeatedTriesTest extends OneMember {
  private RepeatingProxy proxy;
  private Etcd behind;
  private KvClient kv;

  @BeforeEach
  void connectThroughProxy() {
    proxy = new RepeatingProxy(member.cluster().members());
    behind = builder().endpoints(proxy.endpoint()).build();
    kv = behind.kv();
    kv.put("before", "");
  }

  @AfterEach
  void closeProxy() {
    behind.close();
    proxy.close();
  }

  private void nextTry(FirstTry fate) {
    AtomicReference<FirstTry> next = new AtomicReference<>(fate);
    proxy.firstTries(txn -> next.getAndSet(FirstTry.ORDINARY));
  }

  @Test
  void aRejectedWriteThatCommitsLaterIsReportedAsUnknownAndTheNextWriteIsApplied() {
    proxy.firstTries(txn -> FirstTry.LATE_AND_RETRY_REFUSED);
    KvClient hasty = kv.with(call -> call.timeout(Duration.ofSeconds(1)));

    var first = catchThrowableOfType(EtcdException.class, () -> hasty.put("first", ""));
    proxy.sendLateTries();
    proxy.firstTries(txn -> FirstTry.ORDINARY);
    kv.put("second", "");

    assertThat(version("second")).isOne();
    assertThat(version("first")).isOne();
    assertThat(first.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    assertThat(first).hasMessageStartingWith("put: ").hasMessageContaining("may have been applied");
  }

  @Test
  void putIfAbsentSucceedsIfTheProxyRepeatsAnAppliedRequest() {
    nextTry(FirstTry.RESPONSE_LOST);

    assertThat(kv.putIfAbsent("key", "").succeeded()).isTrue();

    assertThat(version("key")).isOne();
  }

  @Test
  void aDelayedProxyAttemptIsNotAppliedAfterAGuardFailure() {
    nextTry(FirstTry.LATE);

    var refusal =
        catchThrowableOfType(
            EtcdException.class, () -> kv.guardedBy(Compare.exists("owner")).put("key", ""));
    plain.put("owner", "");
    proxy.sendLateTries();

    assertThat(refusal.code()).isEqualTo(Code.GUARD_FAILED);
    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(version("key")).isZero();
  }

  @Test
  void aDelayedProxyAttemptIsNotAppliedAfterEtcdRejectedTheWrite() {
    nextTry(FirstTry.LATE);

    var refusal =
        catchThrowableOfType(EtcdException.class, () -> kv.put("key", "", PutOptions::ignoreLease));
    plain.put("key", "");
    proxy.sendLateTries();

    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(version("key")).isOne();
  }

  @Test
  void aWriteIsAppliedOnceIfItsSlotIsLostBetweenTwoProxyAttempts() {
    nextTry(FirstTry.RESPONSE_LOST);
    proxy.betweenTries(
        () -> {
          plain.delete(SLOTS);
          IntStream.range(0, 10).forEach(i -> plain.put("other", ""));
        });

    Revision told = kv.put("key", "").header().revision();

    assertThat(version("key")).isOne();
    assertThat(told).isEqualTo(plain.get("key").orElseThrow().modRevision());
  }
}
