package dev.rondo.etcd.testing.history;

import java.util.List;

/** The state of a cluster before its history begins. */
record Baseline(long revision, List<KeyState> entries) {
  /** An empty cluster, which has revision 1. */
  static final Baseline EMPTY = new Baseline(1, List.of());

  Baseline {
    entries = List.copyOf(entries);
    for (var keyState : entries) {
      if (keyState.modRevision() > revision) {
        throw new IllegalArgumentException(
            "a history from revision " + revision + " cannot begin with " + keyState);
      }
    }
  }
}
