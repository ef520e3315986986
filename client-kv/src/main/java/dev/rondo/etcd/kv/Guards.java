package dev.rondo.etcd.kv;

import dev.rondo.etcd.wire.Compare;
import java.util.ArrayList;
import java.util.List;

/**
 * Comparisons that must hold for every write of a client. Their keys have the prefix of the
 * namespace in which they were given, so that a nested namespace does not change them.
 */
record Guards(List<Compare> compares) {
  static final Guards NONE = new Guards(List.of());

  boolean isEmpty() {
    return compares.isEmpty();
  }

  Guards and(List<Compare> more) {
    List<Compare> all = new ArrayList<>(compares);
    all.addAll(more);
    return new Guards(List.copyOf(all));
  }
}
