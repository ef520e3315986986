package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.ResponseHeader;

/**
 * The result of a compaction.
 *
 * @param header the response header; it contains the store's current revision, not the revision
 *     that was passed to {@code compact}
 */
public record CompactResult(ResponseHeader header) {}
