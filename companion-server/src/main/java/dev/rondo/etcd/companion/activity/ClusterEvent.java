package dev.rondo.etcd.companion.activity;

/**
 * A fault, its end, or a change of leadership.
 *
 * @param nanos when it happened
 * @param member the name of the member to which it happened
 */
public record ClusterEvent(long nanos, String member, ClusterEventType type) {}
