package dev.rondo.etcd.testing.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A condition of a transaction about one key. */
public sealed interface TxnCondition {
  /** The numbers of a key that can be compared. All are 0 if the key does not exist. */
  enum Field {
    /** The number of writes since the creation of the key. */
    VERSION,
    /** The revision at which the key was last created. */
    CREATE_REVISION,
    /** The revision at which the key was last changed. */
    MOD_REVISION;

    private long of(@Nullable KeyState keyState) {
      if (keyState == null) {
        return 0;
      }
      return switch (this) {
        case VERSION -> keyState.version();
        case CREATE_REVISION -> keyState.createRevision();
        case MOD_REVISION -> keyState.modRevision();
      };
    }
  }

  /** The required relation of the stored value to the given value. */
  enum ConditionOperator {
    EQUAL,
    NOT_EQUAL,
    GREATER,
    LESS;

    private boolean holds(int comparison) {
      return switch (this) {
        case EQUAL -> comparison == 0;
        case NOT_EQUAL -> comparison != 0;
        case GREATER -> comparison > 0;
        case LESS -> comparison < 0;
      };
    }

    private String words() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** Compares a number of {@code key}. */
  record OfNumber(String key, Field field, ConditionOperator relation, long number)
      implements TxnCondition {
    @Override
    public boolean holds(@Nullable KeyState keyState) {
      return relation.holds(Long.compare(field.of(keyState), number));
    }

    @Override
    public String toString() {
      var name = field.name().toLowerCase(Locale.ROOT).replace('_', ' ');
      return name + " of " + key + " " + relation.words() + " " + number;
    }
  }

  /** Compares the value of {@code key}. Never holds if the key does not exist. */
  record OfValue(String key, ConditionOperator relation, String value) implements TxnCondition {
    @Override
    public boolean holds(@Nullable KeyState keyState) {
      return keyState != null && relation.holds(keyState.value().compareTo(value));
    }

    @Override
    public String toString() {
      return "value of " + key + " " + relation.words() + " " + value;
    }
  }

  /** Returns a condition about the number of writes to {@code key} since its creation. */
  static TxnCondition version(String key, ConditionOperator conditionOperator, long version) {
    return new OfNumber(key, Field.VERSION, conditionOperator, version);
  }

  /** Returns a condition about the revision at which {@code key} was last created. */
  static TxnCondition createRevision(
      String key, ConditionOperator conditionOperator, long revision) {
    return new OfNumber(key, Field.CREATE_REVISION, conditionOperator, revision);
  }

  /** Returns a condition about the revision at which {@code key} was last changed. */
  static TxnCondition modRevision(String key, ConditionOperator conditionOperator, long revision) {
    return new OfNumber(key, Field.MOD_REVISION, conditionOperator, revision);
  }

  /** Returns a condition about the value of {@code key}. */
  static TxnCondition value(String key, ConditionOperator conditionOperator, String value) {
    return new OfValue(key, conditionOperator, value);
  }

  /** Returns the key that is compared. */
  String key();

  /** Returns whether the condition holds. The state is null if the key does not exist. */
  boolean holds(@Nullable KeyState keyState);
}
