package io.etcd.jetcd.watch;

import io.etcd.jetcd.KeyValue;

/** A change to one key, as reported by a watch. */
public class WatchEvent {
  /** The kinds of changes. */
  public enum EventType {
    PUT,
    DELETE,
    UNRECOGNIZED
  }

  private final KeyValue after;
  private final KeyValue before;
  private final EventType type;

  /** Creates an event. */
  public WatchEvent(KeyValue after, KeyValue before, EventType type) {
    this.after = after;
    this.before = before;
    this.type = type;
  }

  /**
   * Returns the key and its value after the change. For a deletion, only the key and the mod
   * revision are set.
   */
  public KeyValue getKeyValue() {
    return after;
  }

  /**
   * Returns the key and its value before the change. All fields are empty if the key did not exist,
   * or if the watch was not started with {@code withPrevKV(true)}.
   */
  public KeyValue getPrevKV() {
    return before;
  }

  /** Returns the kind of change. */
  public EventType getEventType() {
    return type;
  }
}
