package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the picker which endpoints an attempt may use.
 *
 * @param requiredMember which members can serve the attempt
 * @param previousAttempts the number of previous attempts at the same call. Only the first attempt
 *     advances the round-robin cursor
 * @param avoided members to skip as long as another member is connected; must not be modified
 * @param pinned the only endpoint or member that may be used, or null if any may be used
 * @param waitsForReady whether the attempt waits, instead of failing, while no endpoint can be
 *     reached
 */
public record PickRequest(
    RequiredMember requiredMember,
    int previousAttempts,
    Set<MemberKey> avoided,
    @Nullable Pin pinned,
    boolean waitsForReady) {}
