package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.MemberId;

/**
 * An alarm that etcd has raised, because a member has run out of storage space or has corrupt data.
 * An alarm restricts writes in the whole cluster until you {@linkplain MaintenanceClient#disarm
 * disarm} it.
 *
 * @param member the ID of the member that raised the alarm or whose data was found to be corrupt
 * @param type the kind of problem
 */
public record Alarm(MemberId member, AlarmType type) {}
