package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;

/**
 * A hash of one member's keys and values up to a revision, as returned by {@link
 * MaintenanceClient#hashKv}. Compare the hashes of several members to find a member with corrupt
 * data.
 *
 * <p>Two hashes are comparable only if they were computed at the same revision and have the same
 * {@code compactRevision}. In that case, members with the same data return the same hash.
 *
 * @param header the response header, which contains the member's ID and current revision
 * @param hash the hash, as an unsigned 32-bit number
 * @param compactRevision the revision at which the member's history was last compacted, or {@link
 *     Revision#NONE} if it has never been compacted
 * @param hashRevision the revision at which the hash was computed; {@link Revision#NONE} before
 *     etcd 3.6, because older versions do not report it
 */
public record KeyValueHash(
    ResponseHeader header, long hash, Revision compactRevision, Revision hashRevision) {}
