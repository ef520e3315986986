package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.connect.HostLookup;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Detects endpoints that refer to the local machine, such as {@code localhost}. If a member
 * advertises such a URL, the URL leads each client to its own machine, which may not be the
 * member's.
 */
public final class LocalHost {
  private LocalHost() {}

  /**
   * Returns whether the endpoint is {@code localhost}, a loopback or wildcard address, or a Unix
   * domain socket. Does not resolve host names.
   */
  public static boolean isLocal(Endpoint endpoint) {
    if (endpoint.scheme().isSocketFile() || endpoint.host().equals("localhost")) {
      return true;
    }
    if (HostLookup.hasHostName(endpoint)) {
      return false; // a host name other than localhost
    }
    String withoutZone = endpoint.host().replaceFirst("%.*", "");
    InetAddress address = new InetSocketAddress(withoutZone, endpoint.port()).getAddress();
    return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
  }
}
