package dev.rondo.etcd.balancer.health;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Records which revision the cluster had reached at which time, so that the client can tell how old
 * a watch event is. Each entry is called a mark. Older marks are thinned out, so a few hundred
 * marks cover a year. Not thread-safe.
 */
final class RevisionTimeline {
  /**
   * Limits the error caused by thinning. Dropping a mark makes some events seem older than they
   * are, but by at most one eighth of their true age.
   */
  private static final int PRECISION = 8;

  /**
   * States that every change made before {@code time} has a revision of at most {@code revision}.
   */
  private record Mark(long time, long revision) {}

  private final List<Mark> marks = new ArrayList<>(); // newest first

  /** Adds a mark, unless the newest mark has the same or a later time. */
  void add(long time, long revision) {
    if (!marks.isEmpty() && time - marks.get(0).time() <= 0) {
      return;
    }
    marks.removeIf(mark -> mark.revision() > revision); // etcd was restored from a backup
    marks.add(0, new Mark(time, revision));
    for (int i = marks.size() - 2; i > 0; i--) {
      long newer = marks.get(i - 1).time();
      if (newer - marks.get(i + 1).time() <= (time - newer) / PRECISION) {
        marks.remove(i);
      }
    }
  }

  /**
   * Returns the latest time at which the cluster is known not to have reached this revision yet, or
   * empty if no such time is known.
   */
  OptionalLong before(long revision) {
    int index = countWith(revision);
    return index < marks.size() ? OptionalLong.of(marks.get(index).time()) : OptionalLong.empty();
  }

  /**
   * Returns whether the cluster is known to have reached {@code revision} by about {@code time}.
   * The answer is approximate because a mark's revision comes from a response that may have arrived
   * a little after the mark's time.
   */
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
