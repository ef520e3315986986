/**
 * Inspects and maintains individual etcd members: status, alarms, defragmentation, data hashes,
 * backups (snapshots) and leadership transfer.
 *
 * <p>Start with {@link dev.rondo.etcd.cluster.maintenance.MaintenanceClient}.
 */
@NullMarked
package dev.rondo.etcd.cluster.maintenance;

import org.jspecify.annotations.NullMarked;
