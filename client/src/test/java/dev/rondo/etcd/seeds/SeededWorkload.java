package dev.rondo.etcd.seeds;

/** What applications do with one feature, and the checks of all that they get from it. */
interface SeededWorkload {
  /** The prefix of the keys that workloads write, watch and cache. */
  String DATA = "data/";

  /** Has an application take part. */
  void start(Application application);

  /** Returns whether all that is open shows the last state of the store. */
  default boolean isUpToDate() {
    return true;
  }

  /** Closes all that is open, but not the clients. */
  default void close() {}

  /** Returns whether the store has nothing left of what was closed. */
  default boolean hasLeftNothing() {
    return true;
  }
}
