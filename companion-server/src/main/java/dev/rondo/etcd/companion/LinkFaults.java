package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.Network;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the requested faults of all links and applies them to the {@link Network}. Each fault is
 * independent: a dropped link stays dropped when a member at one of its ends is paused and resumed.
 */
final class LinkFaults {
  private record FaultyLink(long from, long to) {
    boolean touches(long member) {
      return from == member || to == member;
    }

    boolean touchesAny(Set<Long> members) {
      return members.contains(from) || members.contains(to);
    }
  }

  private final Network<?> network;
  // All fields below are guarded by this.
  private final Set<Long> members = new HashSet<>();
  private final Set<Long> paused = new HashSet<>();
  private final Set<Long> isolated = new HashSet<>();
  private final Set<FaultyLink> dropped = new HashSet<>();
  private final Map<FaultyLink, Duration> delays = new HashMap<>();
  private final Map<Long, Duration> memberDelays = new HashMap<>();

  LinkFaults(Network<?> network) {
    this.network = network;
  }

  /**
   * Applies existing faults to a new member: it is disconnected from members that are paused or
   * isolated.
   */
  synchronized void add(long member) {
    members.add(member);
    apply(member);
  }

  synchronized void pause(long member) {
    paused.add(member);
    apply(member);
  }

  synchronized void resume(long member) {
    paused.remove(member);
    apply(member);
  }

  synchronized void isolate(long member) {
    isolated.add(member);
    apply(member);
  }

  /** Ends the isolation of a member and the faults of its links, but not its pause. */
  synchronized void heal(long member) {
    isolated.remove(member);
    memberDelays.remove(member);
    dropped.removeIf(faultyLink -> faultyLink.touches(member));
    delays.keySet().removeIf(link -> link.touches(member));
    apply(member);
  }

  synchronized void drop(long from, long to) {
    var faultyLink = new FaultyLink(from, to);
    dropped.add(faultyLink);
    apply(faultyLink);
  }

  /** Delays all links from and to a member, in addition to their own delays. */
  synchronized void delay(long member, Duration delay) {
    memberDelays.put(member, delay);
    apply(member);
  }

  synchronized void delay(long from, long to, Duration delay) {
    var faultyLink = new FaultyLink(from, to);
    delays.put(faultyLink, delay);
    apply(faultyLink);
  }

  synchronized void heal(long from, long to) {
    var faultyLink = new FaultyLink(from, to);
    dropped.remove(faultyLink);
    delays.remove(faultyLink);
    apply(faultyLink);
  }

  /** Returns whether {@link #heal(long)} would change something. */
  synchronized boolean hasFault(long member) {
    return isolated.contains(member)
        || memberDelays.containsKey(member)
        || dropped.stream().anyMatch(link -> link.touches(member))
        || delays.keySet().stream().anyMatch(link -> link.touches(member));
  }

  synchronized Duration delayOf(long member) {
    return memberDelays.getOrDefault(member, Duration.ZERO);
  }

  private void apply(long member) {
    for (long other : members) {
      if (other != member) {
        apply(new FaultyLink(member, other));
        apply(new FaultyLink(other, member));
      }
    }
  }

  private void apply(FaultyLink faultyLink) {
    if (dropped.contains(faultyLink)
        || faultyLink.touchesAny(paused)
        || faultyLink.touchesAny(isolated)) {
      network.cut(faultyLink.from, faultyLink.to);
      return;
    }
    network.heal(faultyLink.from, faultyLink.to);
    var delay =
        delays
            .getOrDefault(faultyLink, Duration.ZERO)
            .plus(delayOf(faultyLink.from))
            .plus(delayOf(faultyLink.to));
    if (!delay.isZero()) {
      network.delay(faultyLink.from, faultyLink.to, delay, Duration.ZERO);
    }
  }
}
