package dev.rondo.etcd.balancer.connector;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;

/**
 * Replaces connections one endpoint at a time, so that the other endpoints keep serving calls. Runs
 * in gRPC's synchronization context.
 */
public final class ReplacementQueue {
  private final Queue<EndpointConnector> waiting = new ArrayDeque<>();
  private boolean isReplacing;

  /**
   * Replaces the connections of all these endpoints, also those that were replaced a moment ago.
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
