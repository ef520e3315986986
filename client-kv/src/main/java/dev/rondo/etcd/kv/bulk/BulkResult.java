package dev.rondo.etcd.kv.bulk;

import dev.rondo.etcd.api.Revision;

/**
 * The result of writing many keys.
 *
 * @param count the number of keys that were put, or that existed and were deleted
 * @param revision a revision of the store that has all of these writes; {@link Revision#NONE} if no
 *     key was given
 */
public record BulkResult(long count, Revision revision) {}
