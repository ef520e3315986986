package dev.rondo.etcd.benchmarks.slow;

/**
 * What a run can measure: four ways in which a follower is slow, and two kinds of distant reads.
 */
enum SlowRow {
  LATE_30("answers 30 ms late"),
  LATE_150("answers 150 ms late"),
  THROTTLED("runs 40 ms of every 200"),
  SLOW_PEERS("is 30 ms from its peers"),
  LINEARIZABLE("linearizable"),
  SERIALIZABLE("serializable");

  private final String title;

  SlowRow(String title) {
    this.title = title;
  }

  /** Returns whether the row is about members at different distances, and not about a fault. */
  boolean isDistance() {
    return this == LINEARIZABLE || this == SERIALIZABLE;
  }

  /** Returns the kind of its reads, as the workers name it. */
  String consistency() {
    return (isDistance() ? this : LINEARIZABLE).title;
  }

  @Override
  public String toString() {
    return title;
  }
}
