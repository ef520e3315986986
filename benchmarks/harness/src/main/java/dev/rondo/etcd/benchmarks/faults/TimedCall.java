package dev.rondo.etcd.benchmarks.faults;

import java.util.Locale;

/**
 * The result of one call.
 *
 * @param operation the kind of call
 * @param caller the number of the thread among those with the same operation
 * @param start the start as a value of {@link System#nanoTime}, which has the same origin in all
 *     processes of a Linux machine
 * @param end the end as such a value
 * @param member the id of the member that responded, or 0
 * @param ending how the call ended
 */
public record TimedCall(
    CalledOperation operation, int caller, long start, long end, long member, TimedCallEnd ending) {
  /** The kinds of calls. */
  public enum CalledOperation {
    /** A read, which is linearizable unless the callers were told otherwise. */
    READ,
    /** A write to a key that only this caller writes. */
    WRITE
  }

  /** The ways in which a call can end. */
  public enum TimedCallEnd {
    /** With a response. */
    SUCCEEDED,
    /** With an exception. */
    FAILED,
    /** With an exception that says that the write may have been applied. */
    UNKNOWN
  }

  /** Returns whether the call succeeded. */
  public boolean hasSucceeded() {
    return ending == TimedCallEnd.SUCCEEDED;
  }

  /** Parses the result of {@link #toString}. */
  public static TimedCall parse(String line) {
    String[] words = line.split(" ", -1);
    return new TimedCall(
        CalledOperation.valueOf(words[0]),
        Integer.parseInt(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]),
        TimedCallEnd.valueOf(words[5]));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%s %d %d %d %d %s", operation, caller, start, end, member, ending);
  }
}
