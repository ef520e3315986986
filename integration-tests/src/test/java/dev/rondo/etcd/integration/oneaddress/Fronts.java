package dev.rondo.etcd.integration.oneaddress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Front;
import java.util.List;

/** Clients behind one address, and the members that they have found there. */
public final class Fronts {
  private Fronts() {}

  public static ConnectionBuilder<Etcd> builder(Front front) {
    ConnectionBuilder<Etcd> builder = Etcd.builder().endpoints(front.endpoint());
    front.dnsServer().ifPresent(builder::dnsServers);
    return builder;
  }

  static EndpointStatus status(Etcd etcd) {
    return etcd.connection().endpoints().get(0);
  }

  static List<Long> members(Etcd etcd) {
    return status(etcd).members().stream().map(member -> member.id().value()).toList();
  }

  /** Makes a call, and returns whether the client can now avoid any one of three members. */
  public static boolean hasChoice(Etcd etcd) {
    etcd.kv().get("any");
    return members(etcd).size() == 3 || status(etcd).balancesRequests();
  }

  /** Waits until these members, and no others, have one connection each. */
  static void awaitMembers(Etcd etcd, List<EtcdMember> expected) {
    List<Long> ids = expected.stream().map(EtcdMember::id).toList();
    await().untilAsserted(() -> assertThat(members(etcd)).containsExactlyInAnyOrderElementsOf(ids));
  }
}
