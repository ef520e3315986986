/**
 * Knows about etcd's alarms and about damaged members. {@code StatusAlarms} reads the alarms from a
 * member's status response, because etcd's own request for the alarm list writes to the Raft log.
 * {@code DamageReports} says whose data the client must not trust.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.alarm;

import org.jspecify.annotations.NullMarked;
