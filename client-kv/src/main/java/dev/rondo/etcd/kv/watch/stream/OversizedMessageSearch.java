package dev.rondo.etcd.kv.watch.stream;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watch whose next message is larger than the client accepts. Such a message ends the
 * whole stream, and does not show which watch it was for. So the watches of that stream first move
 * to one that asks for fragments. If that ends too, they are divided between two new streams, again
 * and again, until the watch is alone on its stream. Watches that disturbed their stream in other
 * ways are separated from the others as well. Accessed only by tasks of the {@link WatchManager}.
 */
final class OversizedMessageSearch {
  /**
   * How many times in a row the stream must fail with only this watch, at the same revision. A
   * single failure can be a coincidence: until etcd has sent the create response, it does not split
   * messages into fragments.
   */
  private static final int REQUIRED_FAILURES = 3;

  /** Watches that share a stream with each other, and with no other watches. */
  static final class Half {
    final boolean isFragmented;

    private Half(boolean isFragmented) {
      this.isFragmented = isFragmented;
    }
  }

  private record SearchState(Half half, long next, int failures) {}

  private final Map<ResumableWatch, SearchState> states = new HashMap<>();

  /** Returns the half that a watch belongs to; null if it may share a stream with any other. */
  @Nullable Half half(ResumableWatch watch) {
    SearchState searchState = states.get(watch);
    return searchState == null ? null : searchState.half();
  }

  /** Moves these watches to a stream of their own, which asks for fragments. */
  void askForFragments(List<ResumableWatch> watches) {
    Half half = new Half(true);
    watches.forEach(watch -> states.put(watch, new SearchState(half, watch.next(), 0)));
  }

  /** Adds the watches of a stream with fragments that ended because of an oversized message. */
  void add(List<ResumableWatch> watches) {
    if (watches.size() == 1) {
      ResumableWatch alone = watches.get(0);
      states.put(alone, new SearchState(new Half(true), alone.next(), failuresAlone(alone) + 1));
      return;
    }
    int half = watches.size() / 2;
    askForFragments(watches.subList(0, half));
    askForFragments(watches.subList(half, watches.size()));
  }

  /** Separates these watches from all others, because they disturbed the stream that they left. */
  void isolate(List<ResumableWatch> watches) {
    Half half =
        new Half(watches.stream().map(this::half).anyMatch(was -> was != null && was.isFragmented));
    for (ResumableWatch watch : watches) {
      states.put(watch, new SearchState(half, watch.next(), failuresAlone(watch)));
    }
  }

  private int failuresAlone(ResumableWatch watch) {
    SearchState searchState = states.get(watch);
    return searchState == null || searchState.next() != watch.next() ? 0 : searchState.failures();
  }

  /** Returns whether the oversized message is for this watch. */
  boolean isFound(ResumableWatch watch) {
    return failuresAlone(watch) >= REQUIRED_FAILURES;
  }

  /** Removes the watches of a half that had no oversized message for a while. */
  void clear(Half half) {
    states.values().removeIf(searchState -> searchState.half() == half);
  }

  /** Removes a watch that is over. */
  void forget(ResumableWatch watch) {
    states.remove(watch);
  }
}
