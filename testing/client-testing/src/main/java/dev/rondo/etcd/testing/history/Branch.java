package dev.rondo.etcd.testing.history;

import java.util.HashSet;
import java.util.Set;

/**
 * A possible course of the history.
 *
 * @param store the state to which it leads
 * @param spent the writes of unknown outcome that it assumes to be applied, since there was last
 *     only one branch
 */
record Branch(StoreModel store, Set<RecordedOperation> spent) {
  Branch(StoreModel store) {
    this(store, new HashSet<>());
  }

  /** Returns a new branch that also assumes that {@code call} was applied. */
  Branch guessing(RecordedOperation call, StoreModel.Effect effect) {
    var next = new Branch(store.copy(), new HashSet<>(spent));
    next.store.apply(effect);
    next.spent.add(call);
    return next;
  }
}
