package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A stand-in for a headless service in a mesh: a {@link DnsName} with an {@linkplain
 * HaproxyOptions#http2 HAProxy for HTTP/2} at each address. That sends all requests to the member
 * at its address, and answers for it when it is gone. Not thread-safe, and not for TLS.
 */
public final class Sidecars implements Front {
  private final EtcdCluster cluster;
  private final DnsName name;
  private final Map<EtcdMember, TcpProxy> pods = new HashMap<>(); // between sidecar and member
  private final List<Runnable> closings = new ArrayList<>();

  private Sidecars(EtcdCluster cluster) {
    this.cluster = cluster;
    this.name = DnsName.start(cluster);
    closings.add(name::close);
  }

  /** Starts a sidecar for each member, and returns once all listen. */
  public static Sidecars start(EtcdCluster cluster) {
    var sidecars = new Sidecars(cluster);
    try {
      cluster.members().forEach(sidecars::startSidecar);
      return sidecars;
    } catch (RuntimeException e) {
      sidecars.close();
      throw e;
    }
  }

  private void startSidecar(EtcdMember member) {
    URI target = URI.create(member.endpoint());
    TcpProxy pod = TcpProxy.to(target.getHost(), target.getPort());
    closings.add(pod::close);
    pods.put(member, pod);
    Haproxy sidecar = Haproxy.start(cluster, List.of(pod.authority()), HaproxyOptions::http2);
    closings.add(sidecar::close);
    URI url = URI.create(sidecar.endpoint());
    name.proxy(member).retarget(url.getHost(), url.getPort());
  }

  /** Gives a member a new address in DNS. At the old one, only its former sidecar answers. */
  public void move(EtcdMember member) {
    Objects.requireNonNull(pods.get(member)).refuse();
    name.retireAddress(member);
    startSidecar(member);
    name.add(member);
  }

  /** Returns a URL for each member, with its present address in place of the name. */
  public List<String> endpoints() {
    return cluster.members().stream()
        .map(member -> "http://" + name.proxy(member).authority())
        .toList();
  }

  /** Returns the name, whose proxies stand between the clients and the sidecars. */
  public DnsName name() {
    return name;
  }

  @Override
  public String endpoint() {
    return name.endpoint();
  }

  @Override
  public Optional<InetSocketAddress> dnsServer() {
    return name.dnsServer();
  }

  @Override
  public void close() {
    Closing.all(closings);
  }
}
