package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Revision;
import org.jspecify.annotations.Nullable;

/**
 * The assignment of a watch to one {@link WatchStream}. The stream may keep this object after the
 * watch has left, because the server may still respond to the create request. Accessed only by
 * tasks of the {@link WatchManager}.
 */
final class WatchPlacement {
  /** The stage of a placement: {@link Uncreated}, {@link Created} or {@link Left}. */
  sealed interface Stage {
    /** Returns the watch, or null if it has left the stream. */
    @Nullable ResumableWatch watch();
  }

  /** The create request has not been sent yet, or the server has not responded to it. */
  record Uncreated(ResumableWatch watch) implements Stage {}

  /**
   * The server has created the watch.
   *
   * @param id the watch ID that the server has assigned
   * @param at the store's revision when the watch was created
   * @param earlierRequests the number of progress requests that had been sent on the stream before
   *     the watch was created
   */
  record Created(
      WatchPlacement placement,
      ResumableWatch watch,
      long id,
      Revision at,
      long earlierRequests,
      RevisionAssembler revisions)
      implements Stage {
    /**
     * Returns whether a progress response for the whole stream applies to this watch.
     *
     * <p>If the watch was created at the response's revision or later, the response may answer an
     * earlier request, and so cover only older watches. In that case, the response applies only if
     * the watch already has all changes up to that revision, or if the stream has received more
     * responses than {@code earlierRequests}.
     *
     * @param responses the number of progress responses on the stream, including this one
     */
    boolean isIncludedInProgress(Revision revision, long responses) {
      return at.compareTo(revision) < 0
          || watch.next() == revision.value() + 1
          || responses > earlierRequests;
    }
  }

  /** The watch has left the stream. */
  record Left() implements Stage {
    @Override
    public @Nullable ResumableWatch watch() {
      return null;
    }
  }

  private Stage stage;

  WatchPlacement(ResumableWatch watch) {
    this.stage = new Uncreated(watch);
  }

  Stage stage() {
    return stage;
  }

  void moveTo(Stage next) {
    stage = next;
  }

  /** Returns the watch, or null if it has left the stream. */
  @Nullable ResumableWatch watch() {
    return stage.watch();
  }

  boolean hasLeft() {
    return stage instanceof Left;
  }
}
