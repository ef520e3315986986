/**
 * Lists, adds, promotes and removes the members of the cluster.
 *
 * <p>Start with {@link dev.rondo.etcd.cluster.ClusterClient}. For the maintenance of individual
 * members see {@link dev.rondo.etcd.cluster.maintenance}, for users and roles {@link
 * dev.rondo.etcd.cluster.auth}.
 *
 * <p>Internally, {@code MembershipChange} replaces a member step by step, and decides when a step
 * is refused. {@code VoteCheck} checks that the new member votes, and {@code LearnerBugs} knows
 * which etcd versions need extra care.
 */
@NullMarked
package dev.rondo.etcd.cluster;

import org.jspecify.annotations.NullMarked;
