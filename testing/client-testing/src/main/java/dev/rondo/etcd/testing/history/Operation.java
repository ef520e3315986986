package dev.rondo.etcd.testing.history;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An operation of a client in a history. */
public sealed interface Operation {
  /**
   * Writes one key.
   *
   * @param value written by no other operation of the history, so that it identifies this one
   * @param previous whether the response contains the previous state of the key
   */
  record Put(String key, String value, boolean previous) implements Operation {
    @Override
    public boolean isAnsweredBy(Result result) {
      return result instanceof Result.Put;
    }

    @Override
    public Stream<Operation> parts() {
      return Stream.of(this);
    }

    @Override
    public String toString() {
      return "put " + key + "=" + value;
    }
  }

  /**
   * Reads keys.
   *
   * @param serializable whether the response may be stale
   */
  record Get(KeySpan keys, boolean serializable) implements Operation {
    @Override
    public boolean isSerializable() {
      return serializable;
    }

    @Override
    public boolean isAnsweredBy(Result result) {
      return result instanceof Result.Get;
    }

    @Override
    public Stream<Operation> parts() {
      return Stream.of(this);
    }

    @Override
    public String toString() {
      return (serializable ? "serializable get " : "get ") + keys;
    }
  }

  /**
   * Deletes keys.
   *
   * @param previous whether the response contains the deleted keys
   */
  record Delete(KeySpan keys, boolean previous) implements Operation {
    @Override
    public boolean isAnsweredBy(Result result) {
      return result instanceof Result.Delete;
    }

    @Override
    public Stream<Operation> parts() {
      return Stream.of(this);
    }

    @Override
    public String toString() {
      return "delete " + keys;
    }
  }

  /**
   * Runs one of two lists of operations at one revision.
   *
   * <p>All conditions, including those of nested transactions, are evaluated before the first
   * operation. Each operation sees the changes of those before it.
   *
   * @param then runs if all conditions hold
   * @param otherwise runs if a condition does not hold
   */
  record Txn(List<TxnCondition> conditions, List<Operation> then, List<Operation> otherwise)
      implements Operation {
    /** Copies the lists. */
    public Txn {
      conditions = List.copyOf(conditions);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }

    List<Operation> branch(boolean succeeded) {
      return succeeded ? then : otherwise;
    }

    /** Returns false for nested transactions, because etcd checks only one level. */
    @Override
    public boolean isSerializable() {
      return Stream.concat(then.stream(), otherwise.stream())
          .allMatch(part -> part instanceof Get get && get.serializable());
    }

    @Override
    public boolean isAnsweredBy(Result result) {
      if (!(result instanceof Result.Txn txn)) {
        return false;
      }
      var branch = branch(txn.succeeded());
      if (branch.size() != txn.results().size()) {
        return false;
      }
      for (int i = 0; i < branch.size(); i++) {
        if (!branch.get(i).isAnsweredBy(txn.results().get(i))) {
          return false;
        }
      }
      return true;
    }

    @Override
    public Stream<Operation> parts() {
      return Stream.concat(then.stream(), otherwise.stream()).flatMap(Operation::parts);
    }

    @Override
    public String toString() {
      return "txn if "
          + inWords(conditions, " and ", "always")
          + " then "
          + inWords(then, ", ", "nothing")
          + " else "
          + inWords(otherwise, ", ", "nothing");
    }

    private static String inWords(List<?> things, String separator, String none) {
      return things.isEmpty()
          ? none
          : things.stream().map(Object::toString).collect(Collectors.joining(separator));
    }
  }

  /** Returns a put that does not request the previous state of the key. */
  static Operation put(String key, String value) {
    return new Put(key, value, false);
  }

  /** Returns a linearizable read of one key. */
  static Operation get(String key) {
    return new Get(KeySpan.one(key), false);
  }

  /** Returns a delete that does not request the deleted key. */
  static Operation delete(String key) {
    return new Delete(KeySpan.one(key), false);
  }

  /** Returns whether the response may be stale. */
  default boolean isSerializable() {
    return false;
  }

  /** Returns whether {@code result} is of the type that this operation returns. */
  boolean isAnsweredBy(Result result);

  /**
   * Returns the puts, gets and deletes of this operation. For a transaction, these are those of
   * both branches.
   */
  Stream<Operation> parts();
}
