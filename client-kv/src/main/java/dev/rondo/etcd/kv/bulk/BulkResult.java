package dev.rondo.etcd.kv.bulk;

import dev.rondo.etcd.api.Revision;

/**
 * The result of {@code putAll} or {@code deleteAll}.
 *
 * @param count the number of keys that were put, or the number of keys that existed and were
 *     deleted
 * @param revision a revision at which the store includes all of these writes; {@link Revision#NONE}
 *     if the input was empty
 */
public record BulkResult(long count, Revision revision) {}
