package io.etcd.jetcd.watch;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** Changes that a watch has seen, or a notification without any. */
public class WatchResponse extends AbstractResponse<io.etcd.jetcd.api.WatchResponse> {
  private final List<WatchEvent> changes;

  /** Wraps a message whose keys begin with {@code namespace}. */
  public WatchResponse(io.etcd.jetcd.api.WatchResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    changes = listOf(message.getEventsList(), change -> event(change, namespace));
  }

  /** Wraps a message. */
  public WatchResponse(io.etcd.jetcd.api.WatchResponse message) {
    this(message, ByteSequence.EMPTY);
  }

  private static WatchEvent event(Event change, ByteSequence namespace) {
    return new WatchEvent(
        new KeyValue(change.getKv(), namespace),
        new KeyValue(change.getPrevKv(), namespace),
        WatchEvent.EventType.valueOf(change.getType().name()));
  }

  /** Returns the changes, oldest first. */
  public List<WatchEvent> getEvents() {
    return changes;
  }

  /** Returns whether this says only that all changes up to the header's revision were delivered. */
  public boolean isProgressNotify() {
    return isProgressNotify(getResponse());
  }

  /** Returns {@link #isProgressNotify()} for a message. */
  public static boolean isProgressNotify(io.etcd.jetcd.api.WatchResponse message) {
    boolean isStartOrEnd =
        message.getCreated() || message.getCanceled() || message.getCompactRevision() != 0;
    return !isStartOrEnd
        && message.getEventsList().isEmpty()
        && message.getHeader().getRevision() != 0;
  }

  /** Returns whether this says that the watch has begun. */
  public boolean isCreatedNotify() {
    return isCreatedNotify(getResponse());
  }

  /** Returns {@link #isCreatedNotify()} for a message. */
  public static boolean isCreatedNotify(io.etcd.jetcd.api.WatchResponse message) {
    return !message.getCanceled() && message.getCreated();
  }
}
