/**
 * The members. Their keys, leases and watches are the companion's; {@code ConsensusModel} stands in
 * for Raft. {@code StoreHistory} has what was really committed, for tests to compare with.
 */
@NullMarked
package dev.rondo.etcd.simulation.member;

import org.jspecify.annotations.NullMarked;
