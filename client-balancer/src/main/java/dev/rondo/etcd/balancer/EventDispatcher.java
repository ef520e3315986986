package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the application's listener of the events of a connection, one at a time and in order.
 */
final class EventDispatcher {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  /**
   * If more events than this are waiting, the listener is stuck, and further events are dropped.
   */
  private static final int MAX_WAITING = 10_000;

  private final ConnectionListener listener;
  private final SerialExecutor callbacks;
  private final AtomicInteger waiting = new AtomicInteger();

  EventDispatcher(ConnectionListener listener, Executor executor) {
    this.listener = listener;
    this.callbacks = new SerialExecutor(executor, "the listener of a connection");
  }

  void dispatch(ConnectionEvent event) {
    log.debug("{}", event);
    if (waiting.get() < MAX_WAITING) {
      waiting.incrementAndGet();
      callbacks.execute(
          () -> {
            waiting.decrementAndGet();
            listener.onEvent(event);
          });
    }
  }
}
