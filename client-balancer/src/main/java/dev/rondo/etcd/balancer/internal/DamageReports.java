package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.MemberId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;

/**
 * Holds what a connection knows about damaged data in its cluster. Thread-safe.
 *
 * <p>A member is a <i>suspect</i> if etcd has raised the {@code CORRUPT} alarm for it, or if the
 * client has found that its data has diverged from the other members' data. An alarm can also be
 * for the whole cluster, as on etcd 3.4 and 3.5. Then no member is a suspect, but none is known to
 * be intact either.
 */
public final class DamageReports {
  private final Set<Long> diverged = ConcurrentHashMap.newKeySet();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile List<MemberId> accused = List.of(); // the ID 0 stands for the whole cluster
  private volatile int alarmCount; // written under this lock

  /** Sets the members that the current {@code CORRUPT} alarms are for. */
  public void setCorruptAlarms(List<MemberId> members) {
    boolean isNew;
    synchronized (this) {
      isNew = !accused.containsAll(members);
      accused = List.copyOf(members);
      if (isNew) {
        alarmCount++;
      }
    }
    if (isNew) {
      listeners.forEach(Runnable::run);
    }
  }

  /** Records that a member's data has diverged. Returns false if that was already known. */
  public boolean addDiverged(long memberId) {
    boolean isNew = diverged.add(memberId);
    if (isNew) {
      listeners.forEach(Runnable::run);
    }
    return isNew;
  }

  /** Forgets that the matching members have diverged, and returns whether there were any. */
  public boolean forgetDiverged(LongPredicate memberIds) {
    return diverged.removeIf(memberIds::test);
  }

  /**
   * Adds a listener that is called for each new alarm and each new diverged member, because data
   * that was read earlier may then be damaged. The listener may be called on any thread, and must
   * not block.
   */
  public void onSuspected(Runnable listener) {
    listeners.add(listener);
  }

  /** Returns how often the connection has learned of a new {@code CORRUPT} alarm. */
  public int alarmCount() {
    return alarmCount;
  }

  /** Returns whether any {@code CORRUPT} alarm is active. */
  public boolean hasAlarm() {
    return !accused.isEmpty();
  }

  /**
   * Returns whether a {@code CORRUPT} alarm is active that does not say which member is damaged.
   */
  public boolean hasClusterAlarm() {
    return hasAlarmFor(0);
  }

  public boolean hasAlarmFor(long memberId) {
    return hasAlarm() && accused.stream().anyMatch(member -> member.value() == memberId);
  }

  public boolean hasDiverged(long memberId) {
    return !diverged.isEmpty() && diverged.contains(memberId);
  }

  /** Returns how many members would have diverged if this member had too. */
  public int countDivergedWith(long memberId) {
    return diverged.size() + (hasDiverged(memberId) ? 0 : 1);
  }

  public boolean isSuspect(long memberId) {
    return memberId != 0 && (hasAlarmFor(memberId) || hasDiverged(memberId));
  }
}
