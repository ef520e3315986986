package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.wire.Compare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The guards of a client: comparisons that must hold for each of its writes. Their keys already
 * include the prefix of the namespace in which {@code guardedBy} was called, so they keep referring
 * to the same keys in a nested namespace.
 *
 * @param hasFailed whether any write has been rejected because one of these guards did not hold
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

  /** Records that a guard did not hold, and returns the exception for the rejected write. */
  EtcdException refusal(String operation) {
    hasFailed.set(true);
    return EtcdException.of(
        Code.GUARD_FAILED,
        WriteOutcome.NOT_APPLIED,
        operation,
        "a guard of the client does not hold: a condition of guardedBy(...) is false, or the lock"
            + " or leadership has been lost. Stop the work that depends on the guard",
        null);
  }
}
