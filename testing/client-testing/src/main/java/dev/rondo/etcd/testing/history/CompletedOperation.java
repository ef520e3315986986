package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A recorded operation with its response.
 *
 * @param writes whether it changed the store, according to the response
 */
record CompletedOperation(RecordedOperation call, long revision, Result result, boolean writes) {
  /** A put, get or delete, alone or in a transaction, with its result. */
  private record CompletedStep(Operation operation, Result result) {
    boolean writes() {
      return operation instanceof Operation.Put
          || (result instanceof Result.Delete delete && delete.deleted() > 0);
    }
  }

  static Stream<CompletedOperation> of(RecordedOperation call) {
    if (!(call.outcome() instanceof OperationOutcome.Answered answered)) {
      return Stream.empty();
    }
    var operationResponse = answered.answer();
    var completedSteps = steps(call.operation(), operationResponse.result());
    boolean writes = completedSteps.stream().anyMatch(CompletedStep::writes);
    return Stream.of(
        new CompletedOperation(
            call, operationResponse.revision(), operationResponse.result(), writes));
  }

  private static List<CompletedStep> steps(Operation operation, Result result) {
    if (!(operation instanceof Operation.Txn txn && result instanceof Result.Txn taken)) {
      return List.of(new CompletedStep(operation, result));
    }
    var completedSteps = new ArrayList<CompletedStep>();
    var branch = txn.branch(taken.succeeded());
    for (int i = 0; i < branch.size(); i++) {
      completedSteps.addAll(steps(branch.get(i), taken.results().get(i)));
    }
    return completedSteps;
  }

  /** Returns whether the response may be older than earlier responses. */
  boolean mayBeStale() {
    return call.operation().isSerializable();
  }

  /** Returns the keys that were written, according to the response. */
  Stream<String> keysPut() {
    return steps(call.operation(), result).stream()
        .map(CompletedStep::operation)
        .filter(Operation.Put.class::isInstance)
        .map(put -> ((Operation.Put) put).key());
  }

  /**
   * Returns the last revision at which {@code keyState} is known to be current. The response
   * contains {@code keyState}.
   */
  long sawUntil(KeyState keyState) {
    return writes ? Math.max(keyState.modRevision(), revision - 1) : revision;
  }

  @Override
  public String toString() {
    return call.toString();
  }
}
