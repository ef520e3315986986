package dev.rondo.etcd.testing.history;

/** The result of checking a history. */
public sealed interface Verdict {
  /**
   * The history is linearizable: a store that runs one operation at a time could have sent all
   * responses.
   */
  record Linearizable() implements Verdict {}

  /**
   * The history is not linearizable.
   *
   * @param explanation the operations that contradict each other, in sentences
   */
  record Violation(String explanation) implements Verdict {}

  /**
   * The writes of unknown outcome allow more possibilities than the checker tries, and none that it
   * tried fits. Treat this as a failure, and test again with fewer unknown writes or more reads.
   *
   * @param explanation where the search ended, in sentences
   */
  record Undecided(String explanation) implements Verdict {}
}
