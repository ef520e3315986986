package dev.rondo.etcd.testing.history;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations of many clients with their responses and times, and checks whether they
 * are linearizable. Thread-safe, with almost no contention between threads.
 *
 * <pre>{@code
 * var history = new History();
 * // repeatedly, in each of many threads:
 * var call = history.begin(Operation.put("a", "value-17"));
 * try {
 *   call.answered(new OperationResponse(revisionOfHeader, new Result.Put(Optional.empty())));
 * } catch (TimeoutException e) {
 *   call.unknown();
 * }
 * // after all threads have ended:
 * history.requireLinearizable();
 * }</pre>
 *
 * <p>Each value must be written by only one operation. Nothing else may write to the cluster during
 * the recording, not even to other keys, because each revision must have its write, unless it is
 * passed to {@link #changedOtherKeys}. If the cluster itself changes keys, for example when a lease
 * expires, record an operation that begins before the change is possible and never ends.
 *
 * <p>Each write needs a revision of its own. If the clients batch their calls, use {@link
 * #checkBatched} or {@link #requireLinearizableBatched}.
 */
public final class History {
  private final Baseline baseline;
  private final LongSupplier nanoTime;
  private final long origin;
  private final Queue<OpenOperation> openOperations = new ConcurrentLinkedQueue<>();
  private final Set<Long> otherRevisions = ConcurrentHashMap.newKeySet();

  /** Creates a history of a cluster in which nothing was ever written. */
  public History() {
    this(Baseline.EMPTY, System::nanoTime);
  }

  History(Baseline baseline, LongSupplier nanoTime) {
    this.baseline = baseline;
    this.nanoTime = nanoTime;
    this.origin = nanoTime.getAsLong();
  }

  /**
   * Creates a history of a cluster that is at {@code revision} and contains {@code entries}. Keys
   * that the history does not use may be omitted.
   */
  public static History from(long revision, List<KeyState> entries) {
    return new History(new Baseline(revision, entries), System::nanoTime);
  }

  /** Begins an operation. The client has the name of the current thread. */
  public OpenOperation begin(Operation operation) {
    return begin(Thread.currentThread().getName(), operation);
  }

  /** Begins an operation. Call this method right before sending the request. */
  public OpenOperation begin(String client, Operation operation) {
    var openOperation = new OpenOperation(client, operation);
    openOperations.add(openOperation);
    return openOperation;
  }

  /**
   * Records that a revision is known to have changed no key of this history, so it needs no write.
   */
  public void changedOtherKeys(long revision) {
    otherRevisions.add(revision);
  }

  /** Checks the operations so far. Those that have not ended may or may not have been applied. */
  public Verdict check() {
    return new Checker(baseline, recorded(), Set.copyOf(otherRevisions)).check();
  }

  /**
   * Checks the operations so far, and lets concurrent writes share a revision as a batch does.
   *
   * <p>They must write one key each, not the same one, and not ask for its previous state. All must
   * be puts, or deletes, or conditional puts, or conditional deletes. No read may see only some.
   *
   * @param changes all changes of the history's keys since it began, up to the last response. A
   *     revision without any needs no write.
   */
  public Verdict checkBatched(List<WatchedChange> changes) {
    return new BatchChecker(baseline, recorded(), changes).check();
  }

  private List<RecordedOperation> recorded() {
    // a thread may be suspended between the start of an operation and its entry in the list
    var begun = new ArrayList<>(openOperations);
    begun.sort(comparingLong(openOperation -> openOperation.began));
    var recorded = new ArrayList<RecordedOperation>();
    for (var call : begun) {
      recorded.add(call.recorded(recorded.size() + 1));
    }
    return recorded;
  }

  /** Throws an {@link AssertionError} unless {@link #check} finds the history linearizable. */
  public void requireLinearizable() {
    require(check());
  }

  /** Throws an {@link AssertionError} unless {@link #checkBatched} finds it linearizable. */
  public void requireLinearizableBatched(List<WatchedChange> changes) {
    require(checkBatched(changes));
  }

  private static void require(Verdict verdict) {
    if (verdict instanceof Verdict.Violation violation) {
      throw new AssertionError(violation.explanation());
    }
    if (verdict instanceof Verdict.Undecided undecided) {
      throw new AssertionError(
          "cannot tell whether this history is linearizable: too many writes have an unknown"
              + " outcome. The search ended at: "
              + undecided.explanation());
    }
  }

  private long now() {
    return nanoTime.getAsLong() - origin;
  }

  private record OperationEnding(long at, OperationOutcome outcome) {}

  /** An operation that has begun. It can end only once. Its outcome is unknown if it never ends. */
  public final class OpenOperation {
    private final String client;
    private final Operation operation;
    private final long began;
    private final AtomicReference<@Nullable OperationEnding> ending = new AtomicReference<>();

    private OpenOperation(String client, Operation operation) {
      this.client = client;
      this.operation = operation;
      this.began = now();
    }

    /** Ends the operation with a response, whose result must match the operation. */
    public void answered(OperationResponse operationResponse) {
      if (!operation.isAnsweredBy(operationResponse.result())) {
        throw new IllegalArgumentException(
            "'" + operation + "' cannot be answered by '" + operationResponse.result() + "'");
      }
      end(new OperationOutcome.Answered(operationResponse));
    }

    /** Ends the operation with a failure. It was not applied, and never will be. */
    public void notApplied() {
      end(new OperationOutcome.NotApplied());
    }

    /**
     * Ends the operation with an unknown outcome. It may have been applied, or may be applied
     * later.
     */
    public void unknown() {
      end(new OperationOutcome.Unknown());
    }

    private void end(OperationOutcome operationOutcome) {
      if (!ending.compareAndSet(null, new OperationEnding(now(), operationOutcome))) {
        throw new IllegalStateException("'" + operation + "' has ended already");
      }
    }

    private RecordedOperation recorded(int number) {
      var end = Optional.ofNullable(ending.get());
      return new RecordedOperation(
          number,
          client,
          operation,
          began,
          end.map(OperationEnding::at).orElse(Long.MAX_VALUE),
          end.map(OperationEnding::outcome).orElse(new OperationOutcome.Unknown()));
    }
  }
}
