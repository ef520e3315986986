package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.ListenerCalls;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A batch of events that a watch delivers together. It contains either one or more changes, or a
 * single notification such as {@link WatchEvent.Progress}. Immutable.
 *
 * <p>The changes are in the order in which they were made. All changes of one revision (that is, of
 * one write or transaction) are in the same batch.
 *
 * <p>{@code equals} compares only the events and ignores the header, so it does not matter which
 * member sent a batch.
 *
 * @param events the events; never empty
 * @param header the header of the response that contained the last event. The header's revision is
 *     the revision of the whole store, which may be later than the batch's {@link #revision}
 */
public record WatchBatch(List<WatchEvent> events, ResponseHeader header) {
  /**
   * Creates a batch with a copy of the list of events.
   *
   * @throws IllegalArgumentException if {@code events} is empty
   */
  public WatchBatch {
    events = List.copyOf(events);
    if (events.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one event");
    }
  }

  /**
   * Creates a batch whose header is {@link ResponseHeader#NONE}, for events that did not come from
   * a server, for example in a test.
   */
  public WatchBatch(List<WatchEvent> events) {
    this(events, ResponseHeader.NONE);
  }

  /**
   * Returns the revision of the last event. All {@link WatchEvent.Resynced} pages of one read have
   * the same revision, so do not save it as a checkpoint before the last page.
   */
  public Revision revision() {
    return events.get(events.size() - 1).revision();
  }

  /**
   * Calls {@code action} for each event, in order. If the action throws an exception, this method
   * logs a warning with the event's revision and continues with the next event. In contrast, an
   * exception in your own loop over {@link #events} skips the rest of the batch. If a failure must
   * stop the work, use such a loop with a {@link WatchIterator}, because a watch with a listener
   * continues with the next batch.
   */
  public void forEachEvent(Consumer<? super WatchEvent> action) {
    Objects.requireNonNull(action, "action");
    for (WatchEvent event : events) {
      ListenerCalls.runOrSkip("an event", event.revision(), () -> action.accept(event));
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WatchBatch batch && events.equals(batch.events);
  }

  @Override
  public int hashCode() {
    return events.hashCode();
  }
}
