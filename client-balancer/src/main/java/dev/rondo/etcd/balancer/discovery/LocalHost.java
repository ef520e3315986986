package dev.rondo.etcd.balancer.discovery;

import dev.rondo.etcd.balancer.dns.HostLookup;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Detects endpoints that refer to the local machine, and so to a different machine on each client.
 */
final class LocalHost {
  private LocalHost() {}

  /**
   * Whether the endpoint has a loopback or wildcard address, or is a Unix domain socket. Does not
   * resolve names.
   */
  static boolean isNamedBy(Endpoint endpoint) {
    if (endpoint.scheme().isSocketFile() || endpoint.host().equals("localhost")) {
      return true;
    }
    if (HostLookup.mayBlock(endpoint)) {
      return false; // another name
    }
    String withoutZone = endpoint.host().replaceFirst("%.*", "");
    InetAddress address = new InetSocketAddress(withoutZone, endpoint.port()).getAddress();
    return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
  }
}
