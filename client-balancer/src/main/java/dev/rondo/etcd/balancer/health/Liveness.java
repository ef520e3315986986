package dev.rondo.etcd.balancer.health;

/**
 * Whether a member is responding. {@link SilenceRules} implements the transitions. The labels in
 * the diagram are the thresholds in {@link Limits}. Both {@code probeWait()} and {@code
 * disconnect()} count from the probe, and a suspect member has the verdict {@code SILENT}.
 *
 * <pre>
 *        quiet()         probeWait()             disconnect()
 * Quiet ────────► Probed ──────────► (suspect) ─────────────► disconnected
 *   ▲                │                   │
 *   └──── any data ──┴───────────────────┘
 * </pre>
 */
sealed interface Liveness {
  /**
   * Returns how long the status probe has been unanswered, or 0 if the member is not being probed.
   */
  default long waited() {
    return 0;
  }

  /**
   * Returns how long the member has shown no sign of life while the client needed a response from
   * it, or 0 if the member is not being probed. See {@link Probed} for the details.
   */
  default long silentFor() {
    return 0;
  }

  /**
   * Returns whether the member's status probe is overdue although another member has responded. The
   * member then has the verdict {@code SILENT}.
   */
  default boolean isSuspect(Limits limits) {
    return false;
  }

  /**
   * Returns whether the member has shown no sign of life for a probe timeout, while another member
   * responds.
   */
  default boolean isSilentAlone(Limits limits) {
    return false;
  }

  /**
   * The normal state, in which no status probe is outstanding.
   *
   * @param time how long the member has owed a response without sending any data
   */
  record Quiet(long time) implements Liveness {}

  /**
   * The member has been sent a status probe, and no data has arrived since.
   *
   * @param waited the time since the probe was sent
   * @param allowance the extra time for large requests that were sent before the probe
   * @param isNeeded whether the client has needed a response from this member at any time since the
   *     probe. It starts as false if the member was probed only for comparison with another member.
   *     Once true, it stays true, even after the waiting calls have failed over
   * @param silentFor how long the member has shown no sign of life while {@code isNeeded} was true.
   *     For a frozen member, this equals {@code waited}. An answered gRPC health check is a sign of
   *     life, and sets it to minus one probe timeout, so the member gets that much extra time.
   *     Through {@link #aloneFor}, {@code silentFor} decides the early disconnect and when calls
   *     are given up, whereas {@code waited} decides the verdict {@code SILENT} and the fallback
   *     disconnect
   * @param isAlive whether the member has answered a gRPC health check since the probe, which shows
   *     that its connection works
   * @param stalled the part of {@code waited} in which the connection's event loop was blocked or
   *     overloaded
   */
  record Probed(
      long waited,
      long allowance,
      boolean isNeeded,
      long silentFor,
      boolean isAlive,
      long stalled,
      Elsewhere elsewhere)
      implements Liveness {
    Probed(boolean isNeeded) {
      this(0, 0, isNeeded, 0, false, 0, new Elsewhere(-1, false, -1, false));
    }

    boolean isOverdue(Limits limits) {
      return waited >= limits.probeWait() + allowance;
    }

    @Override
    public boolean isSuspect(Limits limits) {
      return elsewhere.isComparable() && isOverdue(limits);
    }

    @Override
    public boolean isSilentAlone(Limits limits) {
      return elsewhere.isHeard() && aloneFor() >= limits.probeTimeout();
    }

    /**
     * Returns how much of its silence counts against this member alone. This time decides the
     * health check, the early disconnect, and when calls are given up.
     *
     * <p>After a stall of all members, one member responds first, and the others need time to
     * follow. Of the silence before that first response, at most {@link Limits#PROMPT} therefore
     * count.
     *
     * <p>Until another member has responded, the result equals {@code silentFor}. It can then
     * trigger the health check, but the other two steps require a response from another member.
     */
    long aloneFor() {
      return elsewhere.isHeard()
          ? Math.min(silentFor, elsewhere.heardFor() + Limits.PROMPT)
          : silentFor;
    }
  }

  /**
   * What the other members have shown since this member was probed.
   *
   * @param heardFor the time since another member first responded, which proves that the client's
   *     machine and network work, or -1 if none has responded
   * @param isComparable whether another member has responded at a time when this member could have
   *     responded too. That requires an open connection to this member, and a network that is not
   *     saturated
   * @param quorumFor the time since another member showed that the cluster has a quorum, or -1 if
   *     none has
   * @param hasNewLeader whether a new leader has been elected
   */
  record Elsewhere(long heardFor, boolean isComparable, long quorumFor, boolean hasNewLeader) {
    boolean isHeard() {
      return heardFor >= 0;
    }
  }
}
