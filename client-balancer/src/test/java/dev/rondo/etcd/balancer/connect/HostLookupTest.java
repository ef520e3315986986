package dev.rondo.etcd.balancer.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostLookupTest {
  @AutoClose private final Scheduler scheduler = Scheduler.start();

  @ParameterizedTest
  @CsvSource({"%7, 7", "%25, 25", "%25987654, 987654"})
  void acceptsANumericIpv6ZoneWithOrWithoutPercentEncoding(String zone, int index) {
    try (DnsClient dns = new DnsClient(List.of(), scheduler)) {
      Endpoint endpoint = Endpoint.parse("http://[fe80::1" + zone + "]:1");

      var found =
          (InetSocketAddress) new HostLookup(dns).addresses(endpoint, Runnable::run).join().get(0);

      assertThat(found.getAddress().getHostAddress()).isEqualTo("fe80:0:0:0:0:0:0:1%" + index);
    }
  }
}
