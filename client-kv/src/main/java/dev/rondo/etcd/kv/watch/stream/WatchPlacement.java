package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Revision;
import org.jspecify.annotations.Nullable;

/**
 * The stay of a watch on one {@link WatchStream}. It outlasts that stay, because the server may
 * still respond to the creation. Accessed only by tasks of the {@link WatchManager}.
 */
final class WatchPlacement {
  /** How far the stay has come. */
  sealed interface Stage {
    /** Returns the watch; null if it has left. */
    @Nullable ResumableWatch watch();
  }

  /** The creation is still to be requested, or the server has not responded. */
  record Uncreated(ResumableWatch watch) implements Stage {}

  /**
   * The server has created the watch.
   *
   * @param id the id that the server has assigned
   * @param at the store's revision at the creation
   * @param earlierRequests how many progress requests the stream had sent until then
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
     * Returns whether a progress notification for the whole stream includes this watch. If it was
     * created at that revision, the notification may be meant for earlier watches only, unless
     * there have been more responses than earlier requests.
     *
     * @param responses to the progress requests of the stream, including this one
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

  /** Returns the watch; null if it has left. */
  @Nullable ResumableWatch watch() {
    return stage.watch();
  }

  boolean hasLeft() {
    return stage instanceof Left;
  }
}
