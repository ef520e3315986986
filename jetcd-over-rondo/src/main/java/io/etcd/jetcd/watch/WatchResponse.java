package io.etcd.jetcd.watch;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/**
 * A response from a watch. It contains events, or else is a creation or progress notification
 * without events.
 */
public class WatchResponse extends AbstractResponse<io.etcd.jetcd.api.WatchResponse> {
  private final List<WatchEvent> changes;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public WatchResponse(io.etcd.jetcd.api.WatchResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    changes = listOf(message.getEventsList(), change -> event(change, namespace));
  }

  /** Wraps the protobuf message. */
  public WatchResponse(io.etcd.jetcd.api.WatchResponse message) {
    this(message, ByteSequence.EMPTY);
  }

  private static WatchEvent event(Event change, ByteSequence namespace) {
    return new WatchEvent(
        new KeyValue(change.getKv(), namespace),
        new KeyValue(change.getPrevKv(), namespace),
        WatchEvent.EventType.valueOf(change.getType().name()));
  }

  /** Returns the events, oldest first. */
  public List<WatchEvent> getEvents() {
    return changes;
  }

  /**
   * Returns whether this is a progress notification, which has no events, and confirms that all
   * events up to the header's revision have been delivered.
   */
  public boolean isProgressNotify() {
    return isProgressNotify(getResponse());
  }

  /**
   * Returns whether a protobuf message is a {@linkplain #isProgressNotify() progress notification}.
   */
  public static boolean isProgressNotify(io.etcd.jetcd.api.WatchResponse message) {
    boolean isStartOrEnd =
        message.getCreated() || message.getCanceled() || message.getCompactRevision() != 0;
    return !isStartOrEnd
        && message.getEventsList().isEmpty()
        && message.getHeader().getRevision() != 0;
  }

  /** Returns whether this is the notification that the watch has been created. */
  public boolean isCreatedNotify() {
    return isCreatedNotify(getResponse());
  }

  /** Returns whether a protobuf message is the notification that a watch has been created. */
  public static boolean isCreatedNotify(io.etcd.jetcd.api.WatchResponse message) {
    return !message.getCanceled() && message.getCreated();
  }
}
