package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the events that one watch receives on one stream into complete revisions, because etcd may
 * split a revision across several fragments. Also checks that the events are in order. Accessed
 * only by tasks of the {@link WatchManager}.
 */
final class RevisionAssembler {
  private final ResumableWatch watch;
  private final WatchStream stream;

  /**
   * Events up to and including this revision are dropped. It is the revision in the create response
   * for a watch without a start revision, and -1 for other watches. etcd may register the watch
   * before it reads the revision for that response, and then also sends the changes that were made
   * in between.
   */
  private final long skipped;

  private List<WatchEvent.Change> pending = List.of(); // of an incomplete revision

  /**
   * Creates an assembler. Must be called before {@link ResumableWatch#created}, which sets the next
   * revision of a watch that has no start revision.
   *
   * @param createdAt the store's revision in the create response
   */
  RevisionAssembler(ResumableWatch watch, WatchStream stream, Revision createdAt) {
    this.watch = watch;
    this.stream = stream;
    this.skipped = watch.next() == 0 ? createdAt.value() : -1;
  }

  /**
   * Adds the events of a response, and passes all revisions that are then complete to the watch.
   *
   * @throws EtcdException if an event is invalid or out of order
   */
  void accept(WatchResponse response) {
    long last = pending.isEmpty() ? watch.next() : lastPending().value();
    int maxEvents = watch.options().bufferEvents();
    if (pending.isEmpty()) {
      pending = new ArrayList<>(Math.min(response.getEventsCount(), maxEvents));
    }
    for (Event event : response.getEventsList()) {
      WatchEvent.Change change = WatchedRange.change(watch.range().namespace(), event);
      long revision = change.revision().value();
      if (revision <= skipped) {
        continue;
      }
      if (revision < last) {
        throw stream.malformed(
            "the server sent an event out of order: expected revision "
                + last
                + " or later, but got "
                + change.revision());
      }
      if (revision > last && pending.size() >= maxEvents) {
        if (!pass(response, false)) {
          return;
        }
        pending = new ArrayList<>();
      }
      last = revision;
      pending.add(change);
    }
    if (!pending.isEmpty()) {
      pass(response, response.getFragment());
    }
  }

  /**
   * Passes the complete revisions to the watch. Returns false if the watch's buffer is full, in
   * which case converting the rest of a large message would be wasted work.
   */
  private boolean pass(WatchResponse response, boolean isFragment) {
    return watch.accept(takeComplete(isFragment), Wire.header(response.getHeader()));
  }

  /** Passes a progress notification to the watch, unless a revision is still incomplete. */
  void progress(ResponseHeader header) {
    if (pending.isEmpty()) {
      watch.progress(header);
    }
  }

  /**
   * Removes and returns the events of all complete revisions. The last revision of a fragment stays
   * pending, because it may continue in the next fragment.
   */
  private List<WatchEvent.Change> takeComplete(boolean isFragment) {
    List<WatchEvent.Change> all = pending;
    int end = all.size();
    if (isFragment) {
      Revision last = lastPending();
      while (end > 0 && all.get(end - 1).revision().equals(last)) {
        end--;
      }
    }
    if (end == all.size()) {
      pending = List.of();
      return all;
    }
    pending = new ArrayList<>(all.subList(end, all.size()));
    return all.subList(0, end);
  }

  private Revision lastPending() {
    return pending.get(pending.size() - 1).revision();
  }
}
