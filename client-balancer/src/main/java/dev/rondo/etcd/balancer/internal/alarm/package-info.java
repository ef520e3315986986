/**
 * Reads etcd's alarms from a member's status. The connection's probes and the replacement of a
 * member use the status, because etcd's own request for the alarm list writes to the Raft log.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.alarm;

import org.jspecify.annotations.NullMarked;
