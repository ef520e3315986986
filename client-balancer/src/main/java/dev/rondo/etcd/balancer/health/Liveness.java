package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.Limits;

/**
 * Whether a member responds. {@link SilenceRules} has the transitions.
 *
 * <pre>
 *        quiet()         probeWait()             disconnect()
 * Quiet ────────► Probed ──────────► (suspect) ─────────────► disconnected
 *   ▲                │                   │
 *   └──── any data ──┴───────────────────┘
 * </pre>
 */
sealed interface Liveness {
  /** Returns the time since the probe; 0 if none waits. */
  default long waited() {
    return 0;
  }

  /** See {@link Probed}. */
  default long silentFor() {
    return 0;
  }

  /**
   * Returns whether the member has not responded to a probe in the usual time, while another one
   * has.
   */
  default boolean isSuspect(Limits limits) {
    return false;
  }

  /** No probe waits. A response has been due for this time. */
  record Quiet(long time) implements Liveness {}

  /**
   * No data has arrived since a probe.
   *
   * @param allowance the time for the uploads ahead of the probe
   * @param isNeeded false while nothing waits there, and it was probed only to be compared with
   *     another member
   * @param silentFor as {@code waited}, but it runs only while the member is needed, and each
   *     health check sets it back
   * @param stalled the part of the wait in which the event loop did not keep up
   */
  record Probed(
      long waited,
      long allowance,
      boolean isNeeded,
      long silentFor,
      long stalled,
      Elsewhere elsewhere)
      implements Liveness {
    Probed(boolean isNeeded) {
      this(0, 0, isNeeded, 0, 0, new Elsewhere(-1, false, -1));
    }

    boolean isOverdue(Limits limits) {
      return waited >= limits.probeWait() + allowance;
    }

    @Override
    public boolean isSuspect(Limits limits) {
      return elsewhere.isComparable() && isOverdue(limits);
    }

    /**
     * Returns for how long only this member is silent. If a stall of all members ends, one of them
     * is first, and the others need their time after that.
     */
    long aloneFor() {
      return elsewhere.isHeard()
          ? Math.min(silentFor, elsewhere.heardFor() + Limits.PROMPT)
          : silentFor;
    }
  }

  /**
   * What other connections have shown since the probe.
   *
   * @param heardFor the time since the first has responded, which proves that this machine works;
   *     -1 before
   * @param isComparable whether one has responded when this member could have done so too
   * @param quorumFor the time since one has shown a quorum; -1 before
   */
  record Elsewhere(long heardFor, boolean isComparable, long quorumFor) {
    boolean isHeard() {
      return heardFor >= 0;
    }
  }
}
