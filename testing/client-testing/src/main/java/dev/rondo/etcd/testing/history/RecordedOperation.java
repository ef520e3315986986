package dev.rondo.etcd.testing.history;

import java.util.Locale;

/**
 * An operation of a finished history.
 *
 * @param number its position in the order of starts, counted from 1
 * @param began the start, in nanoseconds since the history began
 * @param ended the end in the same unit, or {@link Long#MAX_VALUE}
 */
record RecordedOperation(
    int number,
    String client,
    Operation operation,
    long began,
    long ended,
    OperationOutcome outcome) {

  boolean isUnknown() {
    return outcome instanceof OperationOutcome.Unknown;
  }

  /** Compares only the numbers, which are unique within a history. */
  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public String toString() {
    return "#" + number + " " + operation + " (" + client + ", " + interval() + ", " + end() + ")";
  }

  private String interval() {
    return ended == Long.MAX_VALUE
        ? milliseconds(began) + " ms, never ended"
        : milliseconds(began) + " to " + milliseconds(ended) + " ms";
  }

  private String end() {
    if (outcome instanceof OperationOutcome.Answered answered) {
      return "revision " + answered.answer().revision();
    }
    return isUnknown() ? "outcome unknown" : "surely not applied";
  }

  private static String milliseconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / 1e6);
  }
}
