package dev.rondo.etcd.testing.history;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The result of an operation. */
public sealed interface Result {
  /**
   * A key was written.
   *
   * @param previous the previous state of the key, if it was requested and the key existed
   */
  record Put(Optional<KeyState> previous) implements Result {
    @Override
    public Stream<KeyState> entries() {
      return previous.stream();
    }

    @Override
    public String toString() {
      return previous.map(keyState -> "wrote over " + keyState).orElse("wrote");
    }
  }

  /** Keys were read. They are in order. */
  record Get(List<KeyState> found) implements Result {
    /** Copies the list. */
    public Get {
      found = List.copyOf(found);
    }

    @Override
    public Stream<KeyState> entries() {
      return found.stream();
    }

    @Override
    public String toString() {
      return found.isEmpty() ? "found nothing" : "found " + found;
    }
  }

  /**
   * Keys were deleted.
   *
   * @param deleted the number of keys
   * @param previous their states in order, if these were requested
   */
  record Delete(long deleted, List<KeyState> previous) implements Result {
    /** Copies the list. */
    public Delete {
      previous = List.copyOf(previous);
    }

    @Override
    public Stream<KeyState> entries() {
      return previous.stream();
    }

    @Override
    public String toString() {
      return "deleted " + deleted + (previous.isEmpty() ? "" : ", namely " + previous);
    }
  }

  /**
   * A transaction ran one of its branches.
   *
   * @param results one for each operation of the branch
   */
  record Txn(boolean succeeded, List<Result> results) implements Result {
    /** Copies the list. */
    public Txn {
      results = List.copyOf(results);
    }

    @Override
    public Stream<KeyState> entries() {
      return results.stream().flatMap(Result::entries);
    }

    @Override
    public String toString() {
      return (succeeded ? "succeeded: " : "took the else branch: ") + results;
    }
  }

  /** Returns all states of keys in this result. */
  Stream<KeyState> entries();
}
