package dev.rondo.etcd.testing.history;

import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.EQUAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests small histories in which writes share a revision. */
class BatchCheckerTest {
  private static final Verdict LINEARIZABLE = new Verdict.Linearizable();
  private static final KeyState A1 = new KeyState("a", "1", 2, 2, 1);
  private static final KeyState B1 = new KeyState("b", "1", 2, 2, 1);
  private static final Operation GET_ALL = new Operation.Get(new KeySpan("a", "z"), false);
  private static final Result WROTE = new Result.Put(Optional.empty());
  private static final Result DELETED = new Result.Delete(1, List.of());

  private final List<RecordedOperation> calls = new ArrayList<>();
  private final List<WatchedChange> changes = new ArrayList<>();

  @Test
  void acceptsASharedRevisionThatTheUsualCheckRefuses() {
    putBoth();
    did(1, 2, GET_ALL, 1, found());
    did(3, 4, GET_ALL, 2, found(A1, B1));

    assertThat(check()).isEqualTo(LINEARIZABLE);
    assertThat(new Checker(Baseline.EMPTY, calls, Set.of()).check())
        .isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void refusesAReadOfPartOfARevision() {
    putBoth();
    did(3, 4, GET_ALL, 2, found(A1));

    assertThat(explanation()).contains("found no b, where at its revision there was [b=1");
  }

  @Test
  void refusesResultsThatWentToTheWrongReads() {
    putBoth();
    did(3, 4, Operation.get("a"), 2, found(B1));
    did(3, 4, Operation.get("b"), 2, found(A1));

    assertThat(explanation()).startsWith("#3 get a").contains("found [b=1");
  }

  @Test
  void refusesTwoPutsOfOneKeyInARevision() {
    did(0, 9, Operation.put("a", "0"), 2, WROTE);
    did(0, 9, Operation.put("a", "1"), 2, WROTE);
    watched(A1);

    assertThat(explanation()).startsWith("#1 put a=0").contains("does not fit revision 2");
  }

  @Test
  void refusesTwoDeletesThatCountTheSameKey() {
    putBoth();
    did(10, 19, Operation.delete("a"), 3, DELETED);
    did(10, 19, Operation.delete("a"), 3, DELETED);
    watchedDeletes(3, "a");

    assertThat(explanation()).startsWith("#4 delete a").contains("does not fit revision 3");
  }

  @Test
  void refusesARevisionThatChangesAKeyTwice() {
    putBoth();
    watched(A1);

    assertThat(explanation()).isEqualTo("revision 2 changes a twice");
  }

  @Test
  void refusesASharedRevisionOfWritesThatWereNotConcurrent() {
    did(0, 1, Operation.put("a", "1"), 2, WROTE);
    did(2, 3, Operation.put("b", "1"), 2, WROTE);
    watched(A1, B1);

    assertThat(explanation()).endsWith("still wrote no later revision");
  }

  @Test
  void refusesAnUnknownWriteInARevisionThatExistedBeforeTheWriteBegan() {
    did(0, 1, Operation.put("a", "1"), 2, WROTE);
    unknown(2, Operation.put("b", "1"));
    watched(A1, B1);

    assertThat(explanation()).endsWith("began when its revision 2 existed already");
  }

  @Test
  void refusesWritesOfDifferentKindsInARevision() {
    did(0, 9, Operation.put("a", "1"), 2, WROTE);
    unknown(0, atVersion("b", 0, Operation.put("b", "1")));
    watched(A1, B1);

    assertThat(explanation()).endsWith("may not share revision 2");
  }

  @Test
  void refusesASharedRevisionOfPutsThatReturnThePreviousValue() {
    did(0, 9, new Operation.Put("a", "1", true), 2, WROTE);
    did(0, 9, new Operation.Put("b", "1", true), 2, WROTE);
    watched(A1, B1);

    assertThat(explanation()).endsWith("may not share revision 2");
  }

  @Test
  void refusesAWriteWhoseConditionDidNotHold() {
    unknown(0, atVersion("a", 0, Operation.put("a", "1")));
    unknown(0, atVersion("b", 7, Operation.put("b", "1")));
    watched(A1, B1);

    assertThat(explanation()).startsWith("#2 txn").contains("does not fit revision 2");
  }

  @Test
  void refusesABatchThatWasAppliedTwiceThoughNobodyReadIt() {
    unknown(0, Operation.put("a", "1"));
    unknown(0, Operation.put("b", "1"));
    watched(A1, B1);
    assertThat(check()).isEqualTo(LINEARIZABLE);

    watched(new KeyState("a", "1", 2, 3, 2), new KeyState("b", "1", 2, 3, 2));
    assertThat(explanation()).endsWith("was applied twice, at 2 and 3");
  }

  @Test
  void refusesAnAppliedWriteThatWasReportedAsNotApplied() {
    did(0, 9, Operation.put("a", "1"), 2, WROTE);
    ended(0, 1, Operation.put("b", "1"), new OperationOutcome.NotApplied());
    watched(A1, B1);

    assertThat(explanation()).endsWith("surely not applied) was applied at revision 2");
  }

  @Test
  void acceptsADeletionInABatchOnlyIfSomebodyAskedForIt() {
    putBoth();
    did(10, 19, Operation.delete("a"), 3, DELETED);
    watchedDeletes(3, "a", "b");
    assertThat(explanation()).isEqualTo("revision 3 deletes [b], which no write explains");

    unknown(10, Operation.delete("b"));
    assertThat(check()).isEqualTo(LINEARIZABLE);
  }

  @Test
  void refusesAnUnknownDeleteThatWasAppliedTwice() {
    putBoth();
    unknown(10, Operation.delete("a"));
    watchedDeletes(3, "a");
    did(20, 21, Operation.put("a", "2"), 4, WROTE);
    watched(new KeyState("a", "2", 4, 4, 1));
    watchedDeletes(5, "a");

    assertThat(explanation())
        .isEqualTo("revision 5 deletes [a], but each write that fits is needed elsewhere");
  }

  private void putBoth() {
    did(0, 9, Operation.put("a", "1"), 2, WROTE);
    did(0, 9, Operation.put("b", "1"), 2, WROTE);
    watched(A1, B1);
  }

  private void watched(KeyState... states) {
    List.of(states).forEach(state -> changes.add(WatchedChange.put(state)));
  }

  private void watchedDeletes(long revision, String... keys) {
    List.of(keys).forEach(key -> changes.add(WatchedChange.delete(revision, key)));
  }

  private void did(long began, long ended, Operation operation, long revision, Result result) {
    var response = new OperationResponse(revision, result);
    ended(began, ended, operation, new OperationOutcome.Answered(response));
  }

  private void unknown(long began, Operation operation) {
    ended(began, began + 1, operation, new OperationOutcome.Unknown());
  }

  private void ended(long began, long ended, Operation operation, OperationOutcome outcome) {
    calls.add(new RecordedOperation(calls.size() + 1, "client", operation, began, ended, outcome));
  }

  private Verdict check() {
    return new BatchChecker(Baseline.EMPTY, calls, changes).check();
  }

  private String explanation() {
    assertThat(check()).isInstanceOf(Verdict.Violation.class);
    return ((Verdict.Violation) check()).explanation();
  }

  private static Operation atVersion(String key, long version, Operation write) {
    return new Operation.Txn(
        List.of(TxnCondition.version(key, EQUAL, version)), List.of(write), List.of());
  }

  private static Result found(KeyState... entries) {
    return new Result.Get(List.of(entries));
  }
}
