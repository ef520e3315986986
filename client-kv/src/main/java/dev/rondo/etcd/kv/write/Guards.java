package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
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
public record Guards(List<Compare> compares, AtomicBoolean hasFailed) {
  public static final Guards NONE = new Guards(List.of(), new AtomicBoolean());

  public boolean isEmpty() {
    return compares.isEmpty();
  }

  public Guards and(List<Compare> more) {
    List<Compare> all = new ArrayList<>(compares);
    all.addAll(more);
    return new Guards(List.copyOf(all), new AtomicBoolean());
  }

  /** Notes that a write was refused because of these comparisons, and returns its failure. */
  EtcdException refusal(String operation) {
    hasFailed.set(true);
    return EtcdException.of(
        Code.GUARD_FAILED,
        WriteOutcome.NOT_APPLIED,
        operation,
        "a guard of the client does not hold, so the write was not applied: a condition of"
            + " guardedBy(...) is false, or the lock or leadership has been lost",
        null);
  }
}
