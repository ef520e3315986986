package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.observed.ListenerCalls;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A batch of events that a watch delivers together: either changes or a single notification.
 * Changes are in the order in which they were made. All changes of one revision, that is of one
 * transaction, are in the same batch.
 *
 * <p>Batches with the same events are equal, whichever member sent them.
 *
 * @param events at least one
 * @param header the header of the response that brought the last event. Its revision is that of the
 *     store, which may be later than the batch's {@link #revision}
 */
public record WatchBatch(List<WatchEvent> events, ResponseHeader header) {
  /** Copies the events. */
  public WatchBatch {
    events = List.copyOf(events);
    if (events.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one event");
    }
  }

  /** Creates a batch that no server has sent, with {@link ResponseHeader#NONE}. */
  public WatchBatch(List<WatchEvent> events) {
    this(events, ResponseHeader.NONE);
  }

  /** Returns the revision of the last event. */
  public Revision revision() {
    return events.get(events.size() - 1).revision();
  }

  /**
   * Calls {@code action} with each event, in order. If it throws an exception, this logs a warning
   * with the revision, and goes on with the next event. A loop over {@link #events} would skip the
   * rest of the batch.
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
