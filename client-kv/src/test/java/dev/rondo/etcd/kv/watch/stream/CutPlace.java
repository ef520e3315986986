package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchResponse;

/** The point in a watch stream's sequence of messages at which a test breaks the stream. */
enum CutPlace {
  BEFORE_CREATED,
  AFTER_CREATED,
  MID_HISTORY,
  BETWEEN_FRAGMENTS,
  AFTER_PROGRESS;

  /** Tracks which kinds of messages have been sent on one stream. Not thread-safe. */
  static final class Sent {
    private int batches; // the number of messages that contained events
    private boolean hasProgress;

    /**
     * Returns whether the stream has reached {@code place}, given that {@code message} is about to
     * be sent.
     */
    boolean isBefore(CutPlace place, WatchResponse message, ModelStore store) {
      boolean isEvents = message.getEventsCount() > 0;
      return switch (place) {
        case BEFORE_CREATED -> message.getCreated();
        case AFTER_CREATED -> !message.getCreated();
        case MID_HISTORY -> isEvents && batches > 0;
        case BETWEEN_FRAGMENTS -> isEvents && isInsideItsRevision(message, store);
        case AFTER_PROGRESS -> isEvents && hasProgress;
      };
    }

    private static boolean isInsideItsRevision(WatchResponse message, ModelStore store) {
      Event first = message.getEvents(0);
      Event begin =
          store.from(first.getKv().getModRevision(), false).firstEntry().getValue().get(0);
      return !first.getKv().equals(begin.getKv());
    }

    void add(WatchResponse message) {
      boolean isEvents = message.getEventsCount() > 0;
      batches += isEvents ? 1 : 0;
      hasProgress |= !isEvents && !message.getCreated();
    }
  }
}
