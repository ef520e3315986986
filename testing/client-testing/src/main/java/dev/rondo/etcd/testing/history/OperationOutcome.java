package dev.rondo.etcd.testing.history;

/** How a recorded operation ended. */
sealed interface OperationOutcome {
  /** The cluster responded. */
  record Answered(OperationResponse answer) implements OperationOutcome {}

  /** The operation failed and was not applied. */
  record NotApplied() implements OperationOutcome {}

  /** The operation failed or did not end, and may have been applied. */
  record Unknown() implements OperationOutcome {}
}
