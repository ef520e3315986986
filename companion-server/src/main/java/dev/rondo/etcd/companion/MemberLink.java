package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;

/** A {@link CompanionLink} between two members, which records its faults in the event log. */
record MemberLink(
    LinkFaults faults, ClusterEventLog journal, CompanionMember from, CompanionMember to)
    implements CompanionLink {
  @Override
  public void drop() {
    note("dropped");
    faults.drop(from.id(), to.id());
  }

  @Override
  public void delay(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException(
          "delay must not be negative, but was " + UnitText.duration(delay));
    }
    note("delayed by " + UnitText.duration(delay));
    faults.delay(from.id(), to.id(), delay);
  }

  @Override
  public void heal() {
    note("healed");
    faults.heal(from.id(), to.id());
  }

  private void note(String what) {
    journal.note(from.name() + " -> " + to.name(), what);
  }

  @Override
  public String toString() {
    return "CompanionLink[from=" + from.name() + ", to=" + to.name() + "]";
  }
}
