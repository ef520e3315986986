package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.front.DnsName;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Counts the connections of some clients, with a proxy before each address of their front. */
final class ConnectionCounter implements AutoCloseable {
  private final List<TcpProxy> proxies = new ArrayList<>(); // each before the owner of its port
  private final ClientAccess access;

  ConnectionCounter(FrontedCluster fronted, FrontKind front) {
    ClientAccess direct = fronted.access(front);
    List<String> endpoints = new ArrayList<>();
    for (String endpoint : direct.endpoints()) {
      URI url = URI.create(endpoint);
      int port =
          listen(
              front == FrontKind.DNS ? addresses(fronted) : List.of(url.getHost()), url.getPort());
      endpoints.add(url.getScheme() + "://" + url.getHost() + ":" + port);
    }
    access = new ClientAccess(endpoints, direct.dnsServer(), direct.user(), direct.ca());
  }

  private static List<String> addresses(FrontedCluster fronted) {
    DnsName name = fronted.name().orElseThrow();
    return fronted.cluster().members().stream().map(name::address).toList();
  }

  /** Forwards one new port of all these addresses to {@code target}, and returns that port. */
  private int listen(List<String> addresses, int target) {
    TcpProxy first = TcpProxy.between(addresses.get(0), addresses.get(0), target);
    for (String address : addresses.subList(1, addresses.size())) {
      proxies.add(first.onOtherAddress(address, address, target));
    }
    proxies.add(first);
    return first.port();
  }

  /** Returns what the clients are given in place of the front. */
  ClientAccess access() {
    return access;
  }

  long opened() {
    return proxies.stream().mapToLong(TcpProxy::accepted).sum();
  }

  long open() {
    return proxies.stream().mapToLong(TcpProxy::connections).sum();
  }

  @Override
  public void close() {
    proxies.forEach(TcpProxy::close);
  }
}
