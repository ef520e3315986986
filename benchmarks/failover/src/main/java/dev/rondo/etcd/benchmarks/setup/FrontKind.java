package dev.rondo.etcd.benchmarks.setup;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.EtcdGateway;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.Nginx;
import java.util.Optional;

/** What stands between the clients and the members. */
public enum FrontKind {
  ENDPOINTS("an endpoint for each member"),
  DNS("DNS name"),
  HAPROXY("HAProxy"),
  GATEWAY("etcd gateway"),
  NGINX("nginx");

  private final String title;

  FrontKind(String title) {
    this.title = title;
  }

  /**
   * Starts the front, if there is one. The gateway and nginx try a dead member again after a
   * second. With their defaults of 60 s and 10 s, a quick rolling restart would leave them no
   * member.
   */
  Optional<Front> start(EtcdCluster cluster) {
    return switch (this) {
      case ENDPOINTS -> Optional.empty();
      case DNS -> Optional.of(DnsName.start(cluster));
      case HAPROXY -> Optional.of(Haproxy.start(cluster));
      case GATEWAY -> Optional.of(EtcdGateway.start(cluster, "--retry-delay=1s"));
      case NGINX -> Optional.of(Nginx.startWithKeepAlive(cluster, "off", "fail_timeout=1s"));
    };
  }

  @Override
  public String toString() {
    return title;
  }
}
