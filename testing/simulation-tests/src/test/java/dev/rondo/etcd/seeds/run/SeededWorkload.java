package dev.rondo.etcd.seeds.run;

import java.util.List;

/** What applications do with one feature, and the checks of all that they get from it. */
public interface SeededWorkload {
  /** The prefix of the keys that workloads write, watch and cache. */
  String DATA = "data/";

  /** Has an application take part. */
  void start(Application application);

  /** Describes what is open, but does not show the last state of the store. */
  default List<?> outdated() {
    return List.of();
  }

  /** Closes all that is open, but not the clients. */
  default void close() {}

  /** Returns what the store still has of what was closed. */
  default List<?> leftovers() {
    return List.of();
  }
}
