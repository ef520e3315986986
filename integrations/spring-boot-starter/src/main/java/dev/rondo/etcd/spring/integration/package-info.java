/**
 * Distributed locks and leader election in etcd for Spring Integration. Start with {@link
 * dev.rondo.etcd.spring.integration.EtcdLockRegistry} for locks, or with {@link
 * dev.rondo.etcd.spring.integration.EtcdLeaderInitiator} for leader election.
 *
 * <p>While an initiator is running, it campaigns for the leadership. Each period as the leader is
 * represented by a {@link dev.rondo.etcd.spring.integration.LeaderTerm}.
 */
@NullMarked
package dev.rondo.etcd.spring.integration;

import org.jspecify.annotations.NullMarked;
