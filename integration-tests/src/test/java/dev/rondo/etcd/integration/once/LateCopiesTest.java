package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.DeleteOptions;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the histories that break simpler protocols, with late copies that are sent on purpose. */
class LateCopiesTest extends OneMember {
  @Test
  void aRetryReturnsTheResultOfAnAppliedFirstAttempt() {
    var put =
        attempts.applied(() -> once.with(call -> call.idempotent(true)).async().put("key", "1"));
    plain.put("other", "");

    Revision told = put.retry().header().revision();

    assertThat(version("key")).isOne();
    assertThat(told).isEqualTo(plain.get("key").orElseThrow().modRevision());
  }

  @Test
  void aDelayedDuplicateHasNoEffectAfterTheRetryOrTheNextWrite() {
    var put = attempts.delayed(() -> once.async().put("key", "1"));
    put.retry();

    sendLate(put.attempt().request);
    once.put("key", "2");
    sendLate(put.attempt().request);

    assertThat(version("key")).isEqualTo(2);
  }

  @Test
  void losingTheResponseAndTheSlotHistoryGivesAnUnknownOutcomeAndNoDuplicate() {
    var put = attempts.applied(() -> once.async().put("key", "1"));
    plain.compact(plain.delete(SLOTS).header().revision());

    var unknown = catchThrowableOfType(OutcomeUnknownException.class, put::retry);
    once.put("other", ""); // creates a slot again
    sendLate(put.attempt().request);

    assertThat(version("key")).isOne();
    assertThat(unknown.code()).isEqualTo(Code.SLOT_LOST);
    assertThat(unknown.mayStillBeApplied()).isFalse();
  }

  @Test
  void aLostSlotsHistoryShowsThatTheWriteWasApplied() {
    var put = attempts.applied(() -> once.async().put("key", "1"));
    plain.delete(SLOTS);

    Revision told = put.retry().header().revision();
    sendLate(put.attempt().request);

    assertThat(version("key")).isOne();
    assertThat(told).isEqualTo(plain.get("key").orElseThrow().modRevision());
  }

  @Test
  void aLostSlotsHistoryShowsThatTheWriteMustBeResent() {
    var put = attempts.delayed(() -> once.async().put("key", "1"));
    IntStream.range(0, 10).forEach(i -> plain.put("other", ""));
    plain.compact(plain.put("other", "").header().revision());
    member.leases().revoke(slots().get(0).lease());

    put.retry();
    sendLate(put.attempt().request);

    assertThat(version("key")).isOne();
  }

  @Test
  void writesContinueAfterAnIdleSlotIsLost() {
    once.put("key", "1");
    plain.delete(SLOTS);
    once.put("key", "2");
    member.leases().revoke(slots().get(0).lease());
    once.put("key", "3");
    plain.put(slots().get(0).key(), Bytes.EMPTY);
    once.put("key", "4");
    plain.compact(plain.delete(SLOTS).header().revision());
    once.put("key", "5");

    assertThat(version("key")).isEqualTo(5);
  }

  @Test
  void aDelayedDuplicateIsNotAppliedIfAFailedConditionLaterHolds() {
    var swap = attempts.delayed(() -> once.async().compareAndSet("key", "old", "new"));
    assertThat(swap.retry().succeeded()).isFalse();
    plain.put("key", "old");

    sendLate(swap.attempt().request);

    assertThat(version("key")).isOne();
  }

  @Test
  void aDelayedDuplicateIsNotAppliedIfAFailedGuardLaterHolds() {
    KvClient guarded = once.guardedBy(Compare.exists("owner"));
    var put = attempts.delayed(() -> guarded.async().putIfAbsent("key", "1"));
    var refusal = catchThrowableOfType(EtcdException.class, put::retry);
    plain.put("owner", "");

    sendLate(put.attempt().request);

    assertThat(refusal.code()).isEqualTo(Code.GUARD_FAILED);
    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(guarded.hasGuardFailed()).isTrue();
    assertThat(version("key")).isZero();
  }

  @Test
  void aWriteThatWasAppliedBeforeItsGuardFailedSucceeds() {
    plain.put("owner", "");
    var put =
        attempts.applied(
            () -> once.guardedBy(Compare.exists("owner")).async().putIfAbsent("key", "1"));
    plain.delete("owner");

    assertThat(put.retry().succeeded()).isTrue();
  }

  @Test
  void aDelayedDuplicateIsNotAppliedAfterARejectionWasReported() {
    var put = attempts.delayed(() -> once.async().put("key", "1", PutOptions::ignoreLease));
    var refusal = catchThrowableOfType(EtcdException.class, put::retry);
    plain.put("key", "");

    sendLate(put.attempt().request);

    assertThat(refusal.code()).isEqualTo(Code.KEY_NOT_FOUND);
    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(version("key")).isOne();
  }

  @Test
  void aDelayedDuplicateOfACancelledWriteIsNotMistakenForTheNextWrite() {
    var cancelled = attempts.delayed(() -> once.async().put("cancelled", ""));
    cancelled.future().cancel(true);
    cancelled.attempt().lose();
    var next = attempts.delayed(() -> once.async().put("next", ""));

    sendLate(cancelled.attempt().request);
    next.retry();

    assertThat(version("next")).isOne();
  }

  @Test
  void closesTheSlotAfterTheDeadlineSoADelayedDuplicateIsNotApplied() {
    once.put("other", "");
    attempts.dropAll(true);

    var failure =
        catchThrowableOfType(
            EtcdException.class,
            () -> once.with(call -> call.timeout(Duration.ofSeconds(1))).put("key", ""));
    await().until(() -> slots().get(0).value().utf8().endsWith("VOID"));
    sendLate(attempts.lastWrite);

    assertThat(failure.code().category()).isEqualTo(Code.Category.RETRY_LATER);
    assertThat(version("key")).isZero();
  }

  @Test
  void rangeDeletesSkipTheSlotsOfAllConnections() {
    try (Etcd other = builder().build()) {
      for (KeyRange range : List.of(KeyRange.all(), KeyRange.interval("A", "zz"))) {
        other.kv().put("A", "");
        other.kv().put("z", "");
        var delete = attempts.applied(() -> once.async().delete(range, DeleteOptions::prevKv));

        DeleteResult deleted = delete.retry();
        sendLate(delete.attempt().request);

        assertThat(deleted.deleted()).isEqualTo(2);
        assertThat(deleted.previous()).extracting(kv -> kv.key().utf8()).containsExactly("A", "z");
        assertThat(slots()).hasSize(2);
      }
      assertThat(once.delete(SLOTS).deleted()).isZero();
      assertThat(
              once.txn(Txn.of(Op.txn(Txn.of(Op.delete(KeyRange.all())))))
                  .txn(0)
                  .delete(0)
                  .deleted())
          .isZero();
    }
  }
}
