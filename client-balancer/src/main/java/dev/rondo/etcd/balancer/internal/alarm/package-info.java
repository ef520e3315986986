/**
 * Reads etcd's alarms from a member's status response; see {@code StatusAlarms}. The connection's
 * probes and the code that replaces a member get the alarms this way, because etcd's own request
 * for the alarm list writes to the Raft log.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.alarm;

import org.jspecify.annotations.NullMarked;
