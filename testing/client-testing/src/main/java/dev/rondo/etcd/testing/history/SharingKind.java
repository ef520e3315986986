package dev.rondo.etcd.testing.history;

import java.util.Optional;

/** The kinds of writes that may share a revision, each only with writes of its own kind. */
enum SharingKind {
  PUT,
  DELETE,
  CONDITIONAL_PUT,
  CONDITIONAL_DELETE;

  /** Returns the kind of an operation, or nothing if it needs a revision of its own. */
  static Optional<SharingKind> of(Operation operation) {
    if (!(operation instanceof Operation.Txn txn)) {
      return keyOf(operation).map(key -> operation instanceof Operation.Put ? PUT : DELETE);
    }
    if (txn.then().size() != 1) {
      return Optional.empty();
    }
    var write = txn.then().get(0);
    return keyOf(write)
        .filter(key -> isOnlyAbout(txn, key))
        .map(key -> write instanceof Operation.Put ? CONDITIONAL_PUT : CONDITIONAL_DELETE);
  }

  /** Returns the key of a put or delete that has one key and does not return its previous state. */
  private static Optional<String> keyOf(Operation operation) {
    if (operation instanceof Operation.Put put && !put.previous()) {
      return Optional.of(put.key());
    }
    if (operation instanceof Operation.Delete delete && !delete.previous()) {
      return Optional.of(delete.keys().from())
          .filter(key -> KeySpan.one(key).equals(delete.keys()));
    }
    return Optional.empty();
  }

  private static boolean isOnlyAbout(Operation.Txn txn, String key) {
    return !txn.conditions().isEmpty()
        && txn.conditions().stream().allMatch(condition -> condition.key().equals(key))
        && txn.otherwise().stream().allMatch(Operation.Get.class::isInstance);
  }
}
