package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * What a client's transactions go by.
 *
 * @param deleteRequest makes the request that deletes a range of the namespace
 */
public record TransactScope(
    Calls calls,
    Namespace namespace,
    Guards guards,
    Function<KeyRange, DeleteRangeRequest> deleteRequest) {
  /** The mark of an exactly-once write, and the nesting of its comparison. */
  private static final int SLOT_OPERATIONS = 2;

  /** Returns the same scope with other calls. */
  TransactScope with(Calls others) {
    return new TransactScope(others, namespace, guards, deleteRequest);
  }

  /** Returns how many comparisons a commit may have, and how many writes. */
  int commitLimit() {
    int slot = calls.settings().isExactlyOnce() ? SLOT_OPERATIONS : 0;
    return calls.writeSettings().maxTxnOps() - guards.compares().size() - slot;
  }

  /**
   * Returns the parts of a range before and after the slots. Each exactly-once write of any client
   * changes one, so a transaction that compared them would hardly ever commit.
   */
  List<KeyRange> withoutSlots(KeyRange range) {
    KeyRange whole = namespace.addPrefix(range);
    List<KeyRange> parts = new ArrayList<>();
    for (KeyRange part : KeyRanges.minus(whole, calls.writeSettings().slots())) {
      Bytes end = part.end().equals(whole.end()) ? range.end() : name(part.end());
      parts.add(new KeyRange(name(part.start()), end));
    }
    return parts;
  }

  private Bytes name(Bytes key) {
    return namespace.removePrefix(key, TransactSteps.OPERATION);
  }
}
