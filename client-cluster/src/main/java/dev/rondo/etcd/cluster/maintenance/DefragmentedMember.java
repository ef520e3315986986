package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.internal.SizeText;

/**
 * What {@link MaintenanceClient#defragmentCluster()} has done with one member. The listener also
 * receives it as an event, once the member serves again or has been skipped.
 *
 * @param id the member's ID
 * @param name the member's name
 * @param sizeBefore the size of the member's database file before the defragmentation, in bytes
 * @param sizeAfter the size afterwards; equal to {@code sizeBefore} if the member was skipped
 * @param wasSkipped whether the member had less free space than {@link
 *     DefragmentOptions#minFreeBytes}, and was not defragmented
 */
public record DefragmentedMember(
    MemberId id, String name, long sizeBefore, long sizeAfter, boolean wasSkipped)
    implements DefragmentEvent {
  @Override
  public String toString() {
    String before = SizeText.of(sizeBefore);
    return wasSkipped
        ? "skipped %s, which has too little free space in its %s".formatted(name, before)
        : "defragmented %s from %s to %s".formatted(name, before, SizeText.of(sizeAfter));
  }
}
