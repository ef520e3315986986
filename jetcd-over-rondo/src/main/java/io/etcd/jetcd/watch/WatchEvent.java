package io.etcd.jetcd.watch;

import io.etcd.jetcd.KeyValue;

/** A change of a key. */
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

  /** Returns the key after the change; a deleted one has only its mod revision. */
  public KeyValue getKeyValue() {
    return after;
  }

  /**
   * Returns the key before the change. All its fields are empty unless it existed and the option
   * asked for it.
   */
  public KeyValue getPrevKV() {
    return before;
  }

  /** Returns the kind of change. */
  public EventType getEventType() {
    return type;
  }
}
