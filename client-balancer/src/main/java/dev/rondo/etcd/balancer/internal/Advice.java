package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/** Adds what to do to the errors that programs meet first, because etcd's texts do not say it. */
public final class Advice {
  private Advice() {}

  /** What a message says if the outcome of a call is unknown. */
  public enum UnknownOutcome {
    /** For calls that are safe to repeat, or are steps of another one. */
    NONE,
    /** For a write of keys without {@code exactlyOnce}. */
    PLAIN_WRITE,
    /** For a write of keys with it. */
    EXACTLY_ONCE_WRITE,
    /** For a compaction, or a change of members, users or roles. */
    OTHER_CHANGE;

    private static final String WRITE = ". The write may have been applied";
    private static final String CHANGE = ". The change may have been applied";

    /** Returns {@code reason} without the advice, for an API in which other things help. */
    public static String removeFrom(String reason) {
      int start = Math.max(reason.lastIndexOf(WRITE), reason.lastIndexOf(CHANGE));
      return start < 0 ? reason : reason.substring(0, start);
    }

    /** Returns {@code reason}, followed by the advice for a call that has ended with this code. */
    public String addTo(String reason, Code code) {
      if (code == Code.PERMISSION_DENIED) {
        return reason; // it ends with a command to paste
      }
      String read = reason + WRITE + ": read the key to find out";
      return switch (this) {
        case NONE -> reason;
        case PLAIN_WRITE ->
            code.category() == Code.Category.RETRY_LATER && code != Code.NOT_ETCD
                ? read + ", or use exactlyOnce() so that the client can retry safely"
                : read;
        case EXACTLY_ONCE_WRITE -> read;
        case OTHER_CHANGE -> reason + CHANGE + ": check whether it took effect before you retry";
      };
    }
  }

  /** Returns {@code reason}, followed by a sentence of advice if there is one for this code. */
  public static String addTo(String reason, Code code) {
    String advice =
        switch (code) {
          case USER_EMPTY ->
              "The cluster requires a login: set user(name, password) on the builder";
          case NO_LEADER ->
              "Check that a majority of the members are running and can reach each other";
          case REQUEST_TOO_LARGE ->
              "Send smaller requests, or raise etcd's --max-request-bytes (1.5 MiB by default)";
          case RESPONSE_TOO_LARGE ->
              "Read fewer keys per call with limit(...) or scan(...), or raise maxResponseBytes,"
                  + " whose default depends on -Xmx and -XX:MaxDirectMemorySize";
          case TOO_MANY_OPS ->
              "Split the transaction, or raise etcd's --max-txn-ops (128 by default)";
          case DUPLICATE_KEY -> "Write each key only once in a transaction";
          case LEASE_NOT_FOUND ->
              "The lease has expired or was revoked; keep(ttl) renews a lease, grant(ttl) does not";
          case COMPACTED -> "Use a newer revision";
          case FUTURE_REVISION -> "Use a revision that this cluster has returned";
          case NO_SPACE -> "Compact the history, defragment each member, and disarm the alarm";
          case CORRUPT ->
              "Compare the members' hashes, replace the damaged member, and disarm the alarm";
          default -> "";
        };
    return advice.isEmpty() ? reason : reason + ". " + advice;
  }
}
