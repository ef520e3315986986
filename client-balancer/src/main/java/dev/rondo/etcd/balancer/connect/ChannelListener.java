package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import java.util.List;

/**
 * Receives status changes and events from the channel's load balancer. The methods are called in
 * gRPC's synchronization context, so they must return quickly and must not block.
 */
public interface ChannelListener {
  /** Called when the status of an endpoint or the endpoint list has changed. */
  void onChange();

  /** Called with each event that is to be delivered to the application. */
  void onEvent(ConnectionEvent event);

  /**
   * Called with the known members and their debounced verdicts, which leave out short-lived faults.
   * The list may be the same as in the previous call.
   */
  default void onMembers(List<KnownMember> members) {}
}
