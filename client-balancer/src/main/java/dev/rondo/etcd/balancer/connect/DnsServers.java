package dev.rondo.etcd.balancer.connect;

import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.DnsServerAddresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the DNS servers in the order in which they are queried. Each server appears twice, because
 * a UDP datagram may be lost.
 *
 * @param configured the servers that the application has set; empty to use the operating system's
 *     servers. Each query gets those servers from Netty, which caches them for some minutes.
 */
record DnsServers(List<InetSocketAddress> configured) implements DnsServerAddressStreamProvider {

  /** Returns whether the operating system's DNS servers are used. */
  boolean areSystemServers() {
    return configured.isEmpty();
  }

  /** Returns the servers for {@code name}, in order; empty if the operating system has none. */
  List<InetSocketAddress> inQueryOrder(String name) {
    List<InetSocketAddress> servers = areSystemServers() ? systemServers(name) : configured;
    return Stream.concat(servers.stream(), servers.stream()).toList();
  }

  private static List<InetSocketAddress> systemServers(String name) {
    DnsServerAddressStream stream =
        DnsServerAddressStreamProviders.platformDefault().nameServerAddressStream(name);
    return Stream.generate(stream::next).limit(stream.size()).toList();
  }

  @Override
  public DnsServerAddressStream nameServerAddressStream(String name) {
    return DnsServerAddresses.sequential(inQueryOrder(name)).stream();
  }
}
