package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A complete backup on disk.
 *
 * @param file the file
 * @param size size of the file in bytes, including the digest at its end
 * @param digest the SHA-256 of all data before the digest, sent by the server and verified by the
 *     client
 * @param revision the revision of the store in the backup, at which a restored cluster begins. It
 *     is read from the file: {@link Revision#NONE} if that is not etcd's database from a
 *     little-endian machine, such as x86 or ARM
 * @param version the version of the storage format; empty from servers before 3.6
 */
public record Snapshot(
    Path file, long size, Bytes digest, Revision revision, Optional<String> version) {}
