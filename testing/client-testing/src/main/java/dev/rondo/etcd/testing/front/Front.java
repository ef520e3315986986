package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * One address before the members of a cluster: a {@link DnsName}, a balancer of connections ({@link
 * Haproxy}, {@link EtcdGateway}) or a balancer of requests ({@link Nginx}).
 *
 * <pre>{@code
 * try (var front = Haproxy.start(cluster)) {
 *   var builder = Etcd.builder().endpoints(front.endpoint());
 *   front.dnsServer().ifPresent(builder::dnsServers);
 * }
 * }</pre>
 *
 * <p>A front uses TLS if the cluster does, which then needs {@link Certificates#forOneAddress}. It
 * reaches each member at its {@link EtcdMember#endpoint}, so the faults of a member's proxy apply.
 * A test is skipped if the program of its front is not installed.
 */
public interface Front extends AutoCloseable {
  /** Returns the URL for clients. */
  String endpoint();

  /** Returns the DNS server that clients must ask, if the URL has a name. */
  default Optional<InetSocketAddress> dnsServer() {
    return Optional.empty();
  }

  /** Ends the front and its connections. The cluster keeps running. */
  @Override
  void close();
}
