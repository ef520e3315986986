package dev.rondo.etcd.balancer.health;

/**
 * Whether a member keeps up with the others. {@link LagRules} has the transitions.
 *
 * <pre>
 *         loses a round            loses another, and is late
 * Current ────────────► Overtaken ───────────────────────────► Behind
 *    ▲                      │ answers                             │ answers in time
 *    └──────────────────────┴─────────────────────────────────────┘
 * </pre>
 */
sealed interface Lag {
  /** Nothing speaks against it. */
  record Current() implements Lag {}

  /**
   * Another member has answered while its probe from this time waited. After a stall of all, one
   * has to be first.
   */
  record Overtaken(long awaitedAt) implements Lag {}

  /** That has happened again. */
  record Behind(long awaitedAt, long foundAt) implements Lag {}
}
