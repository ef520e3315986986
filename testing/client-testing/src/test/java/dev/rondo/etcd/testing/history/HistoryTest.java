package dev.rondo.etcd.testing.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private static final OperationResponse WRITTEN =
      new OperationResponse(2, new Result.Put(Optional.empty()));
  private static final OperationResponse NOTHING =
      new OperationResponse(1, new Result.Get(List.of()));
  private static final KeyState A1 = new KeyState("a", "1", 2, 2, 1);

  private final History history = new History();

  @Test
  void consecutiveOperationsGetTimestampsThatDoNotOverlap() {
    history.begin(Operation.put("a", "1")).answered(WRITTEN);
    history.begin(Operation.get("a")).answered(NOTHING);

    assertThatThrownBy(history::requireLinearizable)
        .isInstanceOf(AssertionError.class)
        .hasMessageMatching(
            "#2 get a \\(main, .* ms, revision 1\\) began after the end of #1 put a=1 \\(main, .* ms,"
                + " revision 2\\) and still did not know its revision");
  }

  @Test
  void requireLinearizableFailsAsUndecidedIfTooManyOutcomesAreUnknown() {
    for (int i = 0; i < 14; i++) {
      history.begin(Operation.put("k" + i, "1")).unknown();
    }
    history.begin(Operation.put("z", "1")).answered(new OperationResponse(9, WRITTEN.result()));
    history
        .begin(new Operation.Get(KeySpan.startingWith("k"), false))
        .answered(new OperationResponse(9, new Result.Get(List.of())));

    assertThatThrownBy(history::requireLinearizable)
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(
            "cannot tell whether this history is linearizable: too many writes");
  }

  @Test
  void treatsAnUnfinishedCallAsAnUnknownOutcome() {
    history.begin("lost", Operation.put("a", "1"));
    history.begin(Operation.get("a")).answered(NOTHING);
    history
        .begin(Operation.get("a"))
        .answered(new OperationResponse(2, new Result.Get(List.of(A1))));

    assertThat(history.check()).isEqualTo(new Verdict.Linearizable());
  }

  @Test
  void ordersCallsByStartTimeEvenIfTheyAreRecordedOutOfOrder() {
    var times = new ArrayDeque<>(List.of(0L, 9L, 1L, 2L, 3L));
    var deleted = new History(new Baseline(2, List.of(A1)), times::remove);

    deleted.begin("noted first", Operation.delete("a")); // at 9, too late for the read
    deleted.begin("begun first", Operation.delete("a")); // at 1
    deleted.begin(Operation.get("a")).answered(new OperationResponse(3, new Result.Get(List.of())));

    assertThat(deleted.check()).isEqualTo(new Verdict.Linearizable());
  }

  @Test
  void canStartFromExistingKeysAtAGivenRevision() {
    var later = History.from(7, List.of(A1));
    later.begin(Operation.get("a")).answered(new OperationResponse(7, new Result.Get(List.of(A1))));
    later
        .begin(new Operation.Put("a", "2", true))
        .answered(new OperationResponse(8, new Result.Put(Optional.of(A1))));

    assertThat(later.check()).isEqualTo(new Verdict.Linearizable());
  }

  @Test
  void rejectsAnInitialKeyThatIsNewerThanTheInitialRevision() {
    assertThatThrownBy(() -> History.from(1, List.of(A1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "a history from revision 1 cannot begin with"
                + " a=1 (created at 2, modified at 2, version 1)");
  }

  @Test
  void rejectsASecondOutcomeForTheSameCall() {
    var openOperation = history.begin(Operation.put("a", "1"));
    openOperation.unknown();

    assertThatThrownBy(() -> openOperation.answered(WRITTEN))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("'put a=1' has ended already");
  }

  @Test
  void rejectsAResponseForADifferentOperationType() {
    var openOperation = history.begin(Operation.put("a", "1"));

    assertThatThrownBy(() -> openOperation.answered(NOTHING))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("'put a=1' cannot be answered by 'found nothing'");
  }

  @Test
  void refusesATxnAnswerWithResultsOfTheOtherBranch() {
    var txn = new Operation.Txn(List.of(), List.of(Operation.put("a", "1")), List.of());
    var openOperation = history.begin(txn);

    assertThatThrownBy(
            () ->
                openOperation.answered(
                    new OperationResponse(2, new Result.Txn(false, List.of(WRITTEN.result())))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "'txn if always then put a=1 else nothing' cannot be answered by"
                + " 'took the else branch: [wrote]'");
  }

  @Test
  void refusesTwoWritesOfOneValue() {
    history.begin(Operation.put("a", "1")).unknown();
    history.begin(Operation.put("a", "1")).unknown();

    assertThatThrownBy(history::check)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(
            "each value must be of one operation, but put a=1 is of #1 put a=1");
  }

  @Test
  void aRevisionNeedsARecordedWriteIfAndOnlyIfItDidNotChangeOtherKeys() {
    history.begin(Operation.put("a", "1")).answered(new OperationResponse(4, WRITTEN.result()));

    history.changedOtherKeys(2);
    assertThatThrownBy(history::requireLinearizable).hasMessageContaining("there was a revision 3");
    history.changedOtherKeys(3);
    history.requireLinearizable();
    history.changedOtherKeys(4);
    assertThatThrownBy(history::requireLinearizable).hasMessageContaining("only other keys");
  }
}
