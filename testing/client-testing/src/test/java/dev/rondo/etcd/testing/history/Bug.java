package dev.rondo.etcd.testing.history;

/** The bugs that {@link ModelServer} can have. A bug occurs once. */
enum Bug {
  /** Acknowledges a put and forgets it. */
  LOST_WRITE,
  /** Acknowledges a put and forgets it together with its revision, as a bad failover would. */
  REUSED_REVISION,
  /** Applies a put and, at the next revision, applies it again. */
  WRITE_APPLIED_TWICE,
  /** Applies a put again after another write of the same key. */
  OLD_WRITE_APPLIED_AGAIN,
  /** Applies a write that it has rejected. */
  REFUSED_WRITE_APPLIED,
  /** Increases the revision without a write. */
  SKIPPED_REVISION,
  /** Acknowledges a write with the previous revision. */
  REVISION_OF_THE_WRITE_BEFORE,
  /** Responds to a linearizable read with an older state and its revision. */
  STALE_READ,
  /** Responds to a linearizable read with an older state, but with the latest revision. */
  STALE_READ_IN_NEW_HEADER,
  /** Responds to a read with a revision that does not exist yet. */
  READ_FROM_THE_FUTURE,
  /** Responds to a serializable read with a revision that does not exist yet. */
  SERIALIZABLE_READ_FROM_THE_FUTURE,
  /** Responds to a serializable read of several keys with a mix of two states. */
  SERIALIZABLE_READ_OF_A_STATE_THAT_NEVER_WAS,
  /** Shows one of the puts of a transaction without another. */
  TXN_SEEN_IN_HALVES,
  /** Applies one of the puts of a transaction without another. */
  TXN_APPLIED_BY_HALF,
  /** Runs the wrong branch of a transaction. */
  TXN_IN_WRONG_BRANCH,
  /** Reports a deletion although there was no key. */
  DELETE_OF_NOTHING_COUNTED,
  /** Reports that a key was deleted, but keeps it. */
  DELETED_KEY_KEPT,
  /** Reports that nothing was deleted, but deletes a key. */
  DELETE_NOT_COUNTED,
  /** Restores the value that a key had before it was overwritten. */
  OVERWRITTEN_VALUE_IS_BACK,
  /** Does not count a put in the version. */
  VERSION_NOT_COUNTED,
  /** Continues with the version that a key had before it was deleted. */
  VERSION_SURVIVES_DELETE,
  /** Returns a wrong previous state of a key. */
  WRONG_PREVIOUS
}
