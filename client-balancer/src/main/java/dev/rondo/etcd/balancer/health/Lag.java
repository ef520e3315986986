package dev.rondo.etcd.balancer.health;

/**
 * Whether a member is keeping up with the other members. {@link LagRules} implements the
 * transitions, and explains the rounds of probes.
 *
 * <pre>
 *         loses a round            loses another, probe overdue
 * Current ────────────► Overtaken ───────────────────────────► Behind
 *    ▲                      │ answers                             │ answers in time
 *    └──────────────────────┴─────────────────────────────────────┘
 * </pre>
 */
sealed interface Lag {
  /** There is no sign that the member is lagging. */
  record Current() implements Lag {}

  /**
   * Another member has answered a quorum probe while this member's probe was unanswered. This alone
   * causes no verdict, because after a stall of all members, some member has to answer first.
   * ({@code RoutingRules.isOvertaken} uses the word differently, for verdicts that justify a
   * failover.)
   *
   * @param awaitedAt when this member's oldest unanswered probe was sent
   */
  record Overtaken(long awaitedAt) implements Lag {}

  /**
   * The member has been overtaken twice without answering in between, so it is lagging.
   *
   * @param awaitedAt when this member's oldest unanswered probe was sent
   * @param foundAt when the member entered this state
   */
  record Behind(long awaitedAt, long foundAt) implements Lag {}
}
