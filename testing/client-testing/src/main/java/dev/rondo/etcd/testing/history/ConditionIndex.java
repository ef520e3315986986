package dev.rondo.etcd.testing.history;

import dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator;
import dev.rondo.etcd.testing.history.TxnCondition.Field;
import dev.rondo.etcd.testing.history.TxnCondition.OfNumber;
import dev.rondo.etcd.testing.history.TxnCondition.OfValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The values and numbers that the conditions of transactions compare. All others make no
 * difference, unless a response shows them.
 */
final class ConditionIndex {
  private record Asked(String key, Object about) {}

  private final Set<Asked> exact = new HashSet<>(); // compared with a single value or number
  private final Set<Asked> any = new HashSet<>(); // compared so that every value may matter

  private record Reading(Field field, long number) {}

  ConditionIndex(List<RecordedOperation> calls) {
    calls.forEach(call -> note(call.operation()));
  }

  private void note(Operation operation) {
    if (operation instanceof Operation.Txn txn) {
      txn.conditions().forEach(this::note);
      txn.then().forEach(this::note);
      txn.otherwise().forEach(this::note);
    }
  }

  private void note(TxnCondition txnCondition) {
    if (txnCondition instanceof OfValue asked) {
      if (isExact(asked.relation())) {
        exact.add(new Asked(asked.key(), asked.value()));
      } else {
        any.add(new Asked(asked.key(), OfValue.class));
      }
      return;
    }
    var asked = (OfNumber) txnCondition;
    if (isExact(asked.relation()) && !countsUp(asked)) {
      exact.add(new Asked(asked.key(), new Reading(asked.field(), asked.number())));
    } else {
      any.add(new Asked(asked.key(), asked.field()));
    }
  }

  private static boolean isExact(ConditionOperator conditionOperator) {
    return conditionOperator == ConditionOperator.EQUAL
        || conditionOperator == ConditionOperator.NOT_EQUAL;
  }

  /**
   * Returns whether a version that is not compared may later become one that is. Only 0 never does.
   */
  private static boolean countsUp(OfNumber asked) {
    return asked.field() == Field.VERSION && asked.number() != 0;
  }

  boolean areAbout(String key, String value) {
    return any.contains(new Asked(key, OfValue.class)) || exact.contains(new Asked(key, value));
  }

  boolean areAbout(String key, Field field, long number) {
    return any.contains(new Asked(key, field))
        || exact.contains(new Asked(key, new Reading(field, number)));
  }
}
