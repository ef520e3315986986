package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests URLs whose IPv6 address has a zone. Go, and so etcd, writes its separator as %25. */
@Timeout(60)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class Ipv6ZoneTest {
  private final SingleMember etcd;
  private final NetworkInterface loopback;

  Ipv6ZoneTest(SingleMember etcd) throws IOException {
    this.etcd = etcd;
    this.loopback = NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]);
    assumeTrue(loopback != null, "needs IPv6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%", "%25"})
  void anEndpointZoneMayBeAnInterfaceNameOrIndex(String separator) {
    Endpoint member = Endpoint.parse(etcd.cluster().member(0).endpoint());
    try (TcpProxy overIpv6 = TcpProxy.between("::1", member.host(), member.port())) {
      for (String zone : List.of(loopback.getName(), Integer.toString(loopback.getIndex()))) {
        String url = "http://[::1" + separator + zone + "]:" + overIpv6.port();
        try (Etcd client = Etcd.builder().endpoints(url).build()) {
          assertThat(client.kv().get("key")).isEmpty();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%", "%25"})
  void aPeerUrlIsStoredWithAPercentEncodedZoneSeparator(String separator) {
    String rest = loopback.getName() + "]:" + peerPort();
    ClusterClient cluster = etcd.client().cluster();

    Member added = cluster.addLearner(URI.create("http://[::1" + separator + rest)).member();
    cluster.remove(added.id());

    assertThat(added.peerUrls()).containsExactly(URI.create("http://[::1%25" + rest));
  }

  @Test
  void aPeerUrlThatIsNotAValidJavaUriSurvivesListingAndAdding() {
    String url = "http://[::1%25br-0]:" + peerPort();
    EtcdMember member = etcd.cluster().member(0);
    ClusterClient cluster = etcd.client().cluster();
    member.etcdctl("member", "add", "new", "--learner", "--peer-urls=" + url);

    Member listed = cluster.list().stream().filter(Member::isLearner).findAny().orElseThrow();
    cluster.remove(listed.id());
    URI moved = URI.create(listed.peerUrls().get(0).toString().replace("br-0", "br-1"));
    Member again = cluster.addLearner(moved).member(); // the same URL might get the removed id
    String stored = member.etcdctl("member", "list");
    cluster.remove(again.id());

    assertThat(stored).contains(url.replace("br-0", "br-1"));
  }

  private int peerPort() {
    return URI.create(etcd.cluster().newPeerUrl()).getPort();
  }
}
