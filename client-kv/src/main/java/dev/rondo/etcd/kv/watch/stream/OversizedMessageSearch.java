package dev.rondo.etcd.kv.watch.stream;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watch whose next message is larger than the client accepts, by bisection. gRPC fails
 * the whole stream because of such a message, without saying which watch the message was for.
 *
 * <p>The watches of the failed stream first move to a stream on which they ask etcd to split large
 * messages into fragments. If that stream fails too, its watches are divided between two new
 * streams. This is repeated until the responsible watch is alone on its stream.
 *
 * <p>The same mechanism isolates watches that have disturbed their stream in other ways, for
 * example because their creation timed out. Accessed only by tasks of the {@link WatchManager}.
 */
final class OversizedMessageSearch {
  /**
   * How many times in a row a stream with only one watch must fail at the same revision, before
   * that watch is blamed for the oversized message. A single failure can be a coincidence, because
   * etcd does not split a watch's messages into fragments until it has sent the create response.
   */
  private static final int REQUIRED_FAILURES = 3;

  /** A group of watches that may share a stream with each other, but not with any other watch. */
  static final class IsolatedGroup {
    final boolean isFragmented;

    private IsolatedGroup(boolean isFragmented) {
      this.isFragmented = isFragmented;
    }
  }

  private record SearchState(IsolatedGroup group, long next, int failures) {}

  private final Map<ResumableWatch, SearchState> states = new HashMap<>();

  /** Returns the group in which the watch is isolated, or null if the watch is not isolated. */
  @Nullable IsolatedGroup group(ResumableWatch watch) {
    SearchState searchState = states.get(watch);
    return searchState == null ? null : searchState.group();
  }

  /** Puts the watches into a new group, whose stream will ask etcd for fragments. */
  void askForFragments(List<ResumableWatch> watches) {
    IsolatedGroup group = new IsolatedGroup(true);
    watches.forEach(watch -> states.put(watch, new SearchState(group, watch.next(), 0)));
  }

  /**
   * Takes the next bisection step for the watches of a stream that failed because of an oversized
   * message, although it had asked for fragments.
   */
  void add(List<ResumableWatch> watches) {
    if (watches.size() == 1) {
      ResumableWatch alone = watches.get(0);
      states.put(
          alone, new SearchState(new IsolatedGroup(true), alone.next(), failuresAlone(alone) + 1));
      return;
    }
    int half = watches.size() / 2;
    askForFragments(watches.subList(0, half));
    askForFragments(watches.subList(half, watches.size()));
  }

  /** Puts the watches into a new group, because they have disturbed their previous stream. */
  void isolate(List<ResumableWatch> watches) {
    IsolatedGroup group =
        new IsolatedGroup(
            watches.stream().map(this::group).anyMatch(was -> was != null && was.isFragmented));
    for (ResumableWatch watch : watches) {
      states.put(watch, new SearchState(group, watch.next(), failuresAlone(watch)));
    }
  }

  private int failuresAlone(ResumableWatch watch) {
    SearchState searchState = states.get(watch);
    return searchState == null || searchState.next() != watch.next() ? 0 : searchState.failures();
  }

  /**
   * Returns whether the search has identified this watch as the recipient of the oversized message.
   */
  boolean isFound(ResumableWatch watch) {
    return failuresAlone(watch) >= REQUIRED_FAILURES;
  }

  /** Ends the isolation of a group whose stream has had no oversized message for a while. */
  void clear(IsolatedGroup group) {
    states.values().removeIf(searchState -> searchState.group() == group);
  }

  /** Removes a watch from the search, for example because it has ended or was closed. */
  void forget(ResumableWatch watch) {
    states.remove(watch);
  }
}
