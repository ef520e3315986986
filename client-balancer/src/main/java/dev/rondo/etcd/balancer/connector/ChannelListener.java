package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import java.util.List;

/**
 * Listens to the balancer. Called in gRPC's synchronization context: methods must return quickly
 * and must not block.
 */
public interface ChannelListener {
  /** Called when the status of an endpoint or the endpoint list has changed. */
  void onChange();

  /** Called with each event that users can observe. */
  void onEvent(ConnectionEvent event);

  /** Called with the lasting verdicts, which may be the same as before. */
  default void onMembers(List<KnownMember> members) {}
}
