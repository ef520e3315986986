package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A DNS name with an address for each member, like a headless service of Kubernetes. Its records
 * have a TTL of 0.
 *
 * <p>All addresses of a name share one port, so each member gets a {@link TcpProxy} on an address
 * of its own: 127.0.0.1, 127.0.0.2 and so on. Thread-safe.
 */
public final class DnsName implements Front {
  /** The name in {@link #endpoint}. */
  public static final String NAME = Certificates.SHARED_NAME;

  private final String scheme;
  private final DnsServer dns;

  // All guarded by this.
  private final List<TcpProxy> proxies = new ArrayList<>(); // the first owns the port
  private final Map<EtcdMember, TcpProxy> proxiesByMember = new HashMap<>();
  private final Set<String> published = new LinkedHashSet<>();

  private DnsName(String scheme, DnsServer dns) {
    this.scheme = scheme;
    this.dns = dns;
  }

  /** Starts a DNS server in which the name has the addresses of all members. */
  public static DnsName start(EtcdCluster cluster) {
    var name = new DnsName(FrontProcess.scheme(cluster), DnsServer.start(new DnsRecords()));
    try {
      name.addAddresses(cluster.members().stream().map(name::address).toList());
      return name;
    } catch (RuntimeException e) {
      name.close();
      throw e;
    }
  }

  @Override
  public synchronized String endpoint() {
    return scheme + "://" + NAME + ":" + proxies.get(0).port();
  }

  @Override
  public Optional<InetSocketAddress> dnsServer() {
    return Optional.of(dns.address());
  }

  /** Returns the DNS server, which counts queries and can be frozen. */
  public DnsServer dns() {
    return dns;
  }

  /** Adds the address of a member to DNS. It may be a new member, or one of another cluster. */
  public void add(EtcdMember member) {
    addAddresses(List.of(address(member)));
  }

  /** Adds any loopback addresses to DNS, such as those on which nobody listens. */
  public synchronized void addAddresses(List<String> addresses) {
    published.addAll(addresses);
    publish();
  }

  /** Takes the address of a member out of DNS. The member can still be reached there. */
  public synchronized void remove(EtcdMember member) {
    published.remove(address(member));
    publish();
  }

  /** Removes a member, which then has a new address. The proxy at its old one keeps running. */
  synchronized void retireAddress(EtcdMember member) {
    remove(member);
    proxiesByMember.remove(member);
  }

  private void publish() {
    dns.records(new DnsRecords().host(NAME, published.toArray(String[]::new)));
  }

  /** Returns the address of a member, whether it is in DNS or not. */
  public synchronized String address(EtcdMember member) {
    return Certificates.memberAddress(proxies.indexOf(proxy(member)));
  }

  /** Returns the proxy at the address of a member, which counts connections and injects faults. */
  public synchronized TcpProxy proxy(EtcdMember member) {
    return proxiesByMember.computeIfAbsent(member, this::startProxy);
  }

  private TcpProxy startProxy(EtcdMember member) {
    String address = Certificates.memberAddress(proxies.size());
    URI target = URI.create(member.endpoint());
    TcpProxy proxy =
        proxies.isEmpty()
            ? TcpProxy.between(address, target.getHost(), target.getPort())
            : proxies.get(0).onOtherAddress(address, target.getHost(), target.getPort());
    proxies.add(proxy);
    return proxy;
  }

  @Override
  public synchronized void close() {
    var closings = new ArrayList<Runnable>(List.of(dns::close));
    proxies.forEach(proxy -> closings.add(0, proxy::close)); // the owner of the port comes last
    Closing.all(closings);
  }

  @Override
  public String toString() {
    return "DNS name " + NAME;
  }
}
