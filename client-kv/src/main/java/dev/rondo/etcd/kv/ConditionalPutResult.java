package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.Optional;

/**
 * The result of {@code putIfAbsent} or {@code compareAndSet}. These calls do not fail if their
 * condition is false, so check {@link #succeeded}.
 *
 * <p>With the call setting {@link dev.rondo.etcd.api.CallSettings#isIdempotent idempotent}, this
 * result can be misleading, because the client retries the call even if an earlier attempt may have
 * been applied. If the earlier attempt was applied, the condition is false for the retry. Then
 * {@code succeeded} is false, and {@code existing} is the value that this same call wrote. The
 * setting {@code exactlyOnce} does not have this problem.
 *
 * @param header the response header; if the key was written, the header's revision is the key's new
 *     mod revision
 * @param succeeded whether the condition held, so that the key was written
 * @param existing the current key and value if the condition was false; empty if the key was
 *     written or does not exist
 */
public record ConditionalPutResult(
    ResponseHeader header, boolean succeeded, Optional<KeyValue> existing) {}
