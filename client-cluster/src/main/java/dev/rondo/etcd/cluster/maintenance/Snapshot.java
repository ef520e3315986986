package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes a backup file that {@link MaintenanceClient} has downloaded completely and verified.
 *
 * @param file the absolute path of the backup file
 * @param size the size of the file in bytes, including the digest at its end
 * @param digest the SHA-256 digest that etcd has appended to the backup. It covers all preceding
 *     bytes of the file, and the client has verified it.
 * @param revision the last revision that the backup contains, which is the revision at which a
 *     cluster restored from it starts. The client reads the revision from the file. That works only
 *     for an etcd database that was written on a little-endian machine, such as x86 or ARM. For any
 *     other file, the revision is {@link Revision#NONE}.
 * @param version the version of the backup's storage format; empty before etcd 3.6
 * @param mayBeOld whether the backup may lack acknowledged writes, because none of the client's
 *     endpoints could confirm a quorum, or because the member's data has diverged. If false, the
 *     backup contains all writes that were acknowledged before the call.
 */
public record Snapshot(
    Path file,
    long size,
    Bytes digest,
    Revision revision,
    Optional<String> version,
    boolean mayBeOld) {
  /** Shows the digest in hexadecimal form. */
  @Override
  public String toString() {
    return "Snapshot[file=%s, size=%s, digest=%s, revision=%s, version=%s, mayBeOld=%s]"
        .formatted(file, size, digest.hex(), revision, version, mayBeOld);
  }
}
