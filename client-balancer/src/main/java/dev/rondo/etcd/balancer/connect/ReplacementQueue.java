package dev.rondo.etcd.balancer.connect;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;

/**
 * Replaces the client's connections after the TLS credentials have changed. It handles one endpoint
 * at a time, so that the other endpoints keep serving calls. Runs in gRPC's synchronization
 * context.
 */
public final class ReplacementQueue {
  private final Queue<EndpointConnector> waiting = new ArrayDeque<>();
  private boolean isReplacing;

  /**
   * Queues all of these endpoints for replacement. If an earlier replacement is still in progress,
   * the endpoints that it has already handled are replaced again.
   */
  public void replace(Collection<EndpointConnector> connectors) {
    waiting.clear();
    waiting.addAll(connectors);
    if (!isReplacing) {
      replaceNext();
    }
  }

  private void replaceNext() {
    EndpointConnector next = waiting.poll();
    isReplacing = next != null;
    if (next != null) {
      next.replace(this::replaceNext);
    }
  }
}
