package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/**
 * Appends a suggested remedy to the messages of common errors, because etcd's own error texts do
 * not say what to do.
 */
public final class Advice {
  /** The advice for a timeout whose cause the client does not know. */
  public static final String TIMEOUT =
      "If this recurs, use a longer timeout, or check the load on etcd and on this process";

  private Advice() {}

  /**
   * The kinds of advice for a call whose outcome is unknown, which means that etcd may or may not
   * have applied the request.
   */
  public enum UnknownOutcome {
    /**
     * No advice. Used for calls that are safe to repeat, and for calls that are only a step of a
     * larger operation.
     */
    NONE,
    /** Advice for a write of keys that is made without the setting {@code exactlyOnce}. */
    PLAIN_WRITE,
    /** Advice for a write of keys that is made with the setting {@code exactlyOnce}. */
    EXACTLY_ONCE_WRITE,
    /** Advice for other changes, such as a compaction or a change of members, users or roles. */
    OTHER_CHANGE;

    private static final String WRITE = ". The write may have been applied";
    private static final String CHANGE = ". The change may have been applied";

    /**
     * Returns {@code reason} without the advice that {@link #addTo} has appended. The jetcd bridge
     * uses this method, because the advice is written for Rondo's own API.
     */
    public static String removeFrom(String reason) {
      int start = Math.max(reason.lastIndexOf(WRITE), reason.lastIndexOf(CHANGE));
      return start < 0 ? reason : reason.substring(0, start);
    }

    /**
     * Returns {@code reason}, followed by the advice for a call that has failed with {@code code}
     * and an unknown outcome.
     */
    public String addTo(String reason, Code code) {
      if (code == Code.PERMISSION_DENIED) {
        return reason; // the message ends with a command to copy, so append nothing
      }
      String read = reason + WRITE + ": read the key to find out";
      return switch (this) {
        case NONE -> reason;
        case PLAIN_WRITE ->
            code.category() == Code.Category.RETRY_LATER && code != Code.NOT_ETCD
                ? read + ". With exactlyOnce(), the client retries future writes safely"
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
          case MALFORMED_RESPONSE ->
              "If this recurs, check the server and any proxy in front of it";
          case TOO_MANY_REQUESTS -> "The cluster is overloaded; send fewer requests";
          case KEY_NOT_FOUND -> "Use ignoreValue and ignoreLease only for a key that exists";
          case INVALID_AUTH_TOKEN ->
              "If you supply the token, supply a new one; otherwise compare the members'"
                  + " --auth-token flags and clocks";
          case UNHEALTHY, MEMBER_NOT_ENOUGH_STARTED ->
              "Check that all members are running and can reach each other, and try again";
          case BAD_LEADER_TRANSFEREE -> "Choose a voting member as the new leader";
          default -> "";
        };
    return advice.isEmpty() ? reason : reason + ". " + advice;
  }
}
