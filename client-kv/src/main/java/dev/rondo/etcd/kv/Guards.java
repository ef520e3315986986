package dev.rondo.etcd.kv;

import dev.rondo.etcd.wire.Compare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Comparisons that must hold for every write of a client. Their keys have the prefix of the
 * namespace in which they were given, so that a nested namespace does not change them.
 *
 * @param hasFailed whether a write was refused because of these comparisons
 */
record Guards(List<Compare> compares, AtomicBoolean hasFailed) {
  static final Guards NONE = new Guards(List.of(), new AtomicBoolean());

  boolean isEmpty() {
    return compares.isEmpty();
  }

  Guards and(List<Compare> more) {
    List<Compare> all = new ArrayList<>(compares);
    all.addAll(more);
    return new Guards(List.copyOf(all), new AtomicBoolean());
  }
}
