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
 * Notifies the application's listeners of the events of a connection, one at a time and in order.
 */
final class EventDispatcher {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  /**
   * If more events than this are waiting, the listener is stuck, and further events are dropped.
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

  /** The events that wait for one listener, so that it does not delay the others. */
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
