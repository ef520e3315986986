package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.member.ConnectedMember;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The members of one {@link EndpointPool} that were connected at a last known address, and whose
 * address DNS has not confirmed yet. The host name may have been pointed elsewhere while the old
 * server keeps running, so the next answer from DNS decides whether such a connection is kept.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class ProvisionalMembers {
  /** The members whose address an answer lists, and the members whose address it does not list. */
  record Decision(List<ConnectedMember> confirmed, List<ConnectedMember> withdrawn) {}

  private final Map<ConnectedMember, SocketAddress> addresses = new LinkedHashMap<>();

  void add(ConnectedMember member, SocketAddress address) {
    addresses.put(member, address);
  }

  void removeAll(List<ConnectedMember> gone) {
    gone.forEach(addresses::remove);
  }

  boolean contains(ConnectedMember member) {
    return addresses.containsKey(member);
  }

  boolean isEmpty() {
    return addresses.isEmpty();
  }

  /** Sorts the members by an answer from DNS. They are no longer provisional afterwards. */
  Decision decide(List<SocketAddress> answer) {
    List<ConnectedMember> confirmed = new ArrayList<>();
    List<ConnectedMember> withdrawn = new ArrayList<>();
    addresses.forEach(
        (member, address) -> (answer.contains(address) ? confirmed : withdrawn).add(member));
    addresses.clear();
    return new Decision(confirmed, withdrawn);
  }
}
