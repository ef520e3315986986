/**
 * Manages the membership of an etcd cluster: lists, adds, promotes, replaces and removes members,
 * and checks whether the cluster has a quorum.
 *
 * <p>Start with {@link dev.rondo.etcd.cluster.ClusterClient}. For member status, alarms,
 * defragmentation and backups, see {@link dev.rondo.etcd.cluster.maintenance}. For users and roles,
 * see {@link dev.rondo.etcd.cluster.auth}.
 *
 * <p>This package uses the following etcd terms:
 *
 * <ul>
 *   <li>A <em>member</em> is one etcd server in the cluster.
 *   <li>A <em>voting member</em>, or <em>voter</em>, takes part in electing the leader and in
 *       committing writes. A <em>quorum</em> is a majority of the voters.
 *   <li>A <em>learner</em> replicates the data but does not vote. <em>Promoting</em> a learner
 *       makes it a voter.
 *   <li>A member's <em>peer URLs</em> are for the other members, and its <em>client URLs</em> are
 *       for clients.
 * </ul>
 *
 * <p>To read the implementation, start with {@code MembershipChange}, which replaces a member step
 * by step and decides whether each step is safe. {@code VoteCheck} verifies that the new member
 * really votes, and {@code LearnerBugs} identifies the etcd versions that have bugs in their
 * handling of learners.
 */
@NullMarked
package dev.rondo.etcd.cluster;

import org.jspecify.annotations.NullMarked;
