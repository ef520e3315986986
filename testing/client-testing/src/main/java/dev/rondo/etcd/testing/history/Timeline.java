package dev.rondo.etcd.testing.history;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares the revisions of responses with the times at which their operations began and ended. */
final class Timeline {
  private final List<CompletedOperation> byRevision;
  private final List<CompletedOperation>
      firstToEnd; // by index in byRevision: the response that ended first, from this index on

  Timeline(List<CompletedOperation> replies) {
    byRevision = new ArrayList<>(replies);
    byRevision.sort(comparingLong(CompletedOperation::revision));
    firstToEnd = new ArrayList<>();
    for (int i = byRevision.size() - 1; i >= 0; i--) {
      var operation = byRevision.get(i);
      var later = firstToEnd.isEmpty() ? operation : firstToEnd.get(firstToEnd.size() - 1);
      firstToEnd.add(operation.call().ended() < later.call().ended() ? operation : later);
    }
    Collections.reverse(firstToEnd);
  }

  /** Returns the responses in the order of their revisions. */
  List<CompletedOperation> byRevision() {
    return byRevision;
  }

  /** Returns the response that was the first to prove that {@code revision} existed. */
  Optional<CompletedOperation> firstProofOf(long revision) {
    int low = 0;
    int high = byRevision.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (byRevision.get(middle).revision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == firstToEnd.size() ? Optional.empty() : Optional.of(firstToEnd.get(low));
  }

  /**
   * Returns a contradiction if a response is older than one that ended before its operation began.
   */
  Optional<String> objection(long baseline) {
    for (var operation : byRevision) {
      if (goesBack(operation, baseline)) {
        return Optional.of(
            operation
                + " answered from before the history, which starts after revision "
                + baseline);
      }
    }
    var byBegin = new ArrayList<>(byRevision);
    byBegin.sort(comparingLong(reply -> reply.call().began()));
    var byEnd = new ArrayList<>(byRevision);
    byEnd.sort(comparingLong(reply -> reply.call().ended()));
    CompletedOperation latest = null; // the highest revision of those that ended
    int ended = 0;
    for (var reply : byBegin) {
      for (; byEnd.get(ended).call().ended() < reply.call().began(); ended++) {
        latest = later(latest, byEnd.get(ended));
      }
      if (latest != null && goesBack(reply, latest.revision())) {
        return Optional.of(goingBack(reply, latest));
      }
    }
    return Optional.empty();
  }

  private static CompletedOperation later(
      @Nullable CompletedOperation one, CompletedOperation other) {
    return one == null || other.revision() > one.revision() ? other : one;
  }

  private static boolean goesBack(CompletedOperation operation, long known) {
    return operation.writes() ? operation.revision() <= known : goesBackAsRead(operation, known);
  }

  private static boolean goesBackAsRead(CompletedOperation operation, long known) {
    return operation.revision() < known && !operation.mayBeStale();
  }

  private static String goingBack(CompletedOperation operation, CompletedOperation latest) {
    return operation
        + " began after the end of "
        + latest
        + " and "
        + (operation.writes()
            ? "still wrote no later revision"
            : "still did not know its revision");
  }
}
