package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The parts of a {@code KvClient} that its transactions need: the connection and call settings, the
 * namespace, and the guards.
 *
 * @param deleteRequest builds the delete request for a range that is given without the namespace
 *     prefix
 */
public record TransactScope(
    Calls calls,
    Namespace namespace,
    Guards guards,
    Function<KeyRange, DeleteRangeRequest> deleteRequest) {
  /**
   * The number of operations that {@code exactlyOnce} takes from the limit: one for the put to the
   * slot, and one for nesting the slot's comparison.
   */
  private static final int SLOT_OPERATIONS = 2;

  /** Returns a copy of this scope that sends its requests through {@code others}. */
  TransactScope with(Calls others) {
    return new TransactScope(others, namespace, guards, deleteRequest);
  }

  /**
   * Returns the maximum number of comparisons in a commit, which is also the maximum number of
   * writes.
   */
  int commitLimit() {
    int slot = WriteSender.needsSlot(calls) ? SLOT_OPERATIONS : 0;
    return calls.writeSettings().maxTxnOps() - guards.compares().size() - slot;
  }

  /**
   * Returns the parts of a range that lie before and after the slots. Every exactly-once write by
   * any client changes a slot, so a transaction that compared the slots would almost always
   * conflict.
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
