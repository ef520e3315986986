package dev.rondo.etcd.balancer.dns;

import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.DnsServerAddresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * The DNS servers in the order in which they are queried. Each one appears twice, because a
 * datagram may be lost.
 *
 * @param configured empty for those of the operating system, which are read again for each query
 */
record DnsServers(List<InetSocketAddress> configured) implements DnsServerAddressStreamProvider {

  /** Whether the servers of the operating system are used. */
  boolean areSystemServers() {
    return configured.isEmpty();
  }

  /** Returns the servers for {@code name}, in order; empty if the operating system has none. */
  List<InetSocketAddress> inTurn(String name) {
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
    return DnsServerAddresses.sequential(inTurn(name)).stream();
  }
}
