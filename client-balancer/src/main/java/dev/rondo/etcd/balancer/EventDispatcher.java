package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.observed.NamedSubscription;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers connection events to the application's listeners. Each listener receives the events one
 * at a time and in order.
 */
final class EventDispatcher {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  /**
   * Limits the number of queued events for each listener. A listener with this many is assumed to
   * be stuck, and further events for it are dropped.
   */
  private static final int MAX_WAITING = 10_000;

  private final Executor executor;
  private final List<ListenerQueue> queues = new CopyOnWriteArrayList<>();

  EventDispatcher(Executor executor) {
    this.executor = executor;
  }

  Subscription add(ConnectionListener listener) {
    ListenerQueue queue = new ListenerQueue(listener);
    queues.add(queue);
    return new NamedSubscription("connection events", () -> queues.remove(queue));
  }

  void dispatch(ConnectionEvent event) {
    log.debug("{}", event);
    queues.forEach(queue -> queue.add(event));
  }

  /**
   * The event queue of one listener. Separate queues keep a slow listener from delaying the others.
   */
  private final class ListenerQueue {
    private final ConnectionListener listener;
    private final SerialExecutor callbacks;
    private final AtomicInteger waiting = new AtomicInteger();

    ListenerQueue(ConnectionListener listener) {
      this.listener = listener;
      this.callbacks = new SerialExecutor(executor, "the listener of a connection");
    }

    void add(ConnectionEvent event) {
      if (waiting.get() < MAX_WAITING) {
        waiting.incrementAndGet();
        callbacks.execute(
            () -> {
              waiting.decrementAndGet();
              if (queues.contains(this)) {
                listener.onEvent(event);
              }
            });
      }
    }
  }
}
