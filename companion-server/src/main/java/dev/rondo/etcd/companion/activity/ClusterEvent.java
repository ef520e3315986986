package dev.rondo.etcd.companion.activity;

/**
 * An event in a member's life: the member started or stopped, a fault was injected or ended, or the
 * member gained or lost the leadership. {@code CompanionCluster.events()} returns these events.
 *
 * @param nanos the value of {@link System#nanoTime} when the event happened
 * @param member the name of the affected member
 * @param type what happened to the member
 */
public record ClusterEvent(long nanos, String member, ClusterEventType type) {}
