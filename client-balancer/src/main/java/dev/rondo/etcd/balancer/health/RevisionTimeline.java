package dev.rondo.etcd.balancer.health;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Which revision the cluster had at which time. Older marks lie further apart, so a few hundred
 * cover a year. Not safe for use by multiple threads.
 */
final class RevisionTimeline {
  /** A mark is dropped if that overstates no age by more than one part in so many. */
  private static final int PRECISION = 8;

  /** No change that was made before this time has a higher revision. */
  private record Mark(long time, long revision) {}

  private final List<Mark> marks = new ArrayList<>(); // the newest first

  /** Adds a mark, unless there is one for this time or a later one. */
  void add(long time, long revision) {
    if (!marks.isEmpty() && time - marks.get(0).time() <= 0) {
      return;
    }
    marks.removeIf(mark -> mark.revision() > revision); // the store was restored
    marks.add(0, new Mark(time, revision));
    for (int i = marks.size() - 2; i > 0; i--) {
      long newer = marks.get(i - 1).time();
      if (newer - marks.get(i + 1).time() <= (time - newer) / PRECISION) {
        marks.remove(i);
      }
    }
  }

  /** Returns the latest time at which this revision is known not to have existed. */
  OptionalLong before(long revision) {
    int index = countWith(revision);
    return index < marks.size() ? OptionalLong.of(marks.get(index).time()) : OptionalLong.empty();
  }

  /** Returns whether a mark for this time or an earlier one includes the revision. */
  boolean hadReached(long revision, long time) {
    int count = countWith(revision);
    return count > 0 && time - marks.get(count - 1).time() >= 0;
  }

  private int countWith(long revision) {
    int count = 0;
    while (count < marks.size() && marks.get(count).revision() >= revision) {
      count++;
    }
    return count;
  }

  int size() {
    return marks.size();
  }
}
