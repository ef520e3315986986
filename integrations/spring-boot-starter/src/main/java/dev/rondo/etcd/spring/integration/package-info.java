/**
 * Locks and leaders for Spring Integration: {@link
 * dev.rondo.etcd.spring.integration.EtcdLockRegistry} and {@link
 * dev.rondo.etcd.spring.integration.EtcdLeaderInitiator}.
 *
 * <p>Each start of an initiator makes a {@code Candidacy}, whose campaign serves one {@link
 * dev.rondo.etcd.spring.integration.LeaderTerm} after another.
 */
@NullMarked
package dev.rondo.etcd.spring.integration;

import org.jspecify.annotations.NullMarked;
