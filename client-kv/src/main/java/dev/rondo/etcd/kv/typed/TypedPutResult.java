package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Revision;
import java.util.Optional;

/**
 * The result of a conditional write to a typed view, such as {@code putIfAbsent} or {@code
 * compareAndSet}.
 *
 * <p>If the call setting {@link CallSettings#isIdempotent idempotent} is on, the client may retry a
 * write whose response was lost. The retry's condition can then fail because of the first attempt,
 * so {@code succeeded} can be false although the value was written.
 *
 * @param succeeded whether the condition held, so that the key was written
 * @param revision the revision of the store; if the key was written, this is its new mod revision
 * @param existing the key's current entry if the condition failed; empty if the key was written or
 *     does not exist
 * @param <T> the type of the value
 */
public record TypedPutResult<T>(
    boolean succeeded, Revision revision, Optional<TypedEntry<T>> existing) {}
