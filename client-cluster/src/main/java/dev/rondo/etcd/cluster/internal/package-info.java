/**
 * The protections that the cluster clients share with the jetcd bridge: {@code AlarmLists} and
 * {@code MemberUpdates} avoid etcd bugs, and {@code QuorumRead} finds a member that is up to date.
 */
@NullMarked
package dev.rondo.etcd.cluster.internal;

import org.jspecify.annotations.NullMarked;
