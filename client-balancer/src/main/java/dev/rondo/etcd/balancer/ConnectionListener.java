package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;

/**
 * A listener for {@linkplain ConnectionEvent connection events}, such as disconnects and retries,
 * which you can use for metrics and logging. Register it with {@link ConnectionBuilder#listener} or
 * {@link Connection#addListener}.
 */
@FunctionalInterface
public interface ConnectionListener {
  /**
   * Called for each event, one at a time and in order. Runs on the connection's executor and never
   * on an I/O thread. Exceptions are logged and otherwise ignored.
   */
  void onEvent(ConnectionEvent event);
}
