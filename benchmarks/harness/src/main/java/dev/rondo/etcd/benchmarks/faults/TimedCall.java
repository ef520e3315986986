package dev.rondo.etcd.benchmarks.faults;

/**
 * The result of one call.
 *
 * @param start when the call was due, as a value of {@link System#nanoTime}, which has the same
 *     origin in all processes of a Linux machine
 * @param end the end as such a value
 * @param member the id of the member that responded, or 0 if the call failed
 */
public record TimedCall(CalledOperation operation, long start, long end, long member) {
  /** The kinds of calls. */
  public enum CalledOperation {
    /** A linearizable read. */
    READ,
    /** A read to which the member responds from its own state. */
    SERIALIZABLE_READ,
    /** A put of a new key, so that the key's version shows how often it was applied. */
    WRITE
  }

  /** Returns whether the call succeeded. */
  public boolean hasSucceeded() {
    return member != 0;
  }

  /** Returns the time from when the call was due until it succeeded or failed. */
  public double seconds() {
    return (end - start) / 1e9;
  }

  /** Parses the result of {@link #toString}. */
  public static TimedCall parse(String line) {
    String[] words = line.split(" ", -1);
    return new TimedCall(
        CalledOperation.valueOf(words[0]),
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return operation + " " + start + " " + end + " " + member;
  }
}
