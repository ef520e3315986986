package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import java.util.Optional;

/**
 * Describes a backup that {@link MaintenanceClient} has written to an output stream completely, and
 * has verified. Unlike {@link Snapshot}, it has no revision, because the client can find the
 * revision only in a file.
 *
 * @param size the number of bytes written, including the digest at the end
 * @param digest the SHA-256 digest that etcd has appended to the backup. It covers all preceding
 *     bytes.
 * @param version the version of the backup's storage format; empty before etcd 3.6
 * @param mayBeOld whether the backup may lack acknowledged writes, because none of the client's
 *     endpoints could confirm a quorum, or because the member's data has diverged. If false, the
 *     backup contains all writes that were acknowledged before the call.
 */
public record StreamedSnapshot(
    long size, Bytes digest, Optional<String> version, boolean mayBeOld) {
  /** Shows the digest in hexadecimal form. */
  @Override
  public String toString() {
    return "StreamedSnapshot[size=%s, digest=%s, version=%s, mayBeOld=%s]"
        .formatted(size, digest.hex(), version, mayBeOld);
  }
}
