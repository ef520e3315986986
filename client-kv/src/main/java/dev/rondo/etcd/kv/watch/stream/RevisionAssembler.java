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
import java.util.function.Function;

/**
 * Joins the events that one stream brings for one watch into whole revisions, and checks their
 * order. Accessed only by tasks of the {@link WatchManager}.
 */
final class RevisionAssembler {
  private final ResumableWatch watch;
  private final Function<String, EtcdException> malformed;

  /**
   * The revision after which a watch from "now" starts, and -1 for other watches. etcd may register
   * the watch before it reads the revision for the response, and then also sends the changes in
   * between.
   */
  private final long skipped;

  private List<WatchEvent.Change> pending = new ArrayList<>(); // of an incomplete revision

  /**
   * Creates an assembler, before the watch learns of its creation.
   *
   * @param createdAt the store's revision in the response to the creation
   * @param malformed returns the exception for a description of what the server did wrong
   */
  RevisionAssembler(
      ResumableWatch watch, Revision createdAt, Function<String, EtcdException> malformed) {
    this.watch = watch;
    this.malformed = malformed;
    this.skipped = watch.next() == 0 ? createdAt.value() : -1;
  }

  /**
   * Passes the revisions that this response completes to the watch.
   *
   * @throws EtcdException if an event is invalid or out of order
   */
  void accept(WatchResponse response) {
    long last = pending.isEmpty() ? watch.next() : lastPending().value();
    for (Event event : response.getEventsList()) {
      WatchEvent.Change change = WatchedRange.change(watch.range().namespace(), event);
      long revision = change.revision().value();
      if (revision <= skipped) {
        continue;
      }
      if (revision < last) {
        throw malformed.apply(
            "the server sent an event out of order: expected revision "
                + last
                + " or later, but got "
                + change.revision());
      }
      if (revision > last
          && pending.size() >= watch.options().bufferEvents()
          && !pass(response, false)) {
        return;
      }
      last = revision;
      pending.add(change);
    }
    if (!pending.isEmpty()) {
      pass(response, response.getFragment());
    }
  }

  /**
   * Returns false if the buffer is full. The rest of a large message is then not worth converting.
   */
  private boolean pass(WatchResponse response, boolean goesOn) {
    return watch.accept(takeComplete(goesOn), Wire.header(response.getHeader()));
  }

  /** Passes on a progress notification, unless a revision is incomplete. */
  void progress(ResponseHeader header) {
    if (pending.isEmpty()) {
      watch.progress(header);
    }
  }

  /**
   * Removes and returns the complete revisions. The last revision of a fragment may continue in the
   * next one.
   */
  private List<WatchEvent.Change> takeComplete(boolean goesOn) {
    List<WatchEvent.Change> all = pending;
    int end = all.size();
    if (goesOn) {
      Revision last = lastPending();
      while (end > 0 && all.get(end - 1).revision().equals(last)) {
        end--;
      }
    }
    pending = new ArrayList<>(all.subList(end, all.size()));
    return all.subList(0, end);
  }

  private Revision lastPending() {
    return pending.get(pending.size() - 1).revision();
  }
}
