package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Revision;
import java.util.Optional;

/**
 * The result of writing a key of a typed view under a condition. With {@link
 * CallSettings#isIdempotent}, a retry may find what the first attempt wrote, and report no success.
 *
 * @param succeeded whether the key was written
 * @param revision the revision of the store; if the key was written, its new mod revision
 * @param existing the current key if it was not written; empty if it was written or does not exist
 * @param <T> the type of the value
 */
public record TypedPutResult<T>(
    boolean succeeded, Revision revision, Optional<TypedEntry<T>> existing) {}
