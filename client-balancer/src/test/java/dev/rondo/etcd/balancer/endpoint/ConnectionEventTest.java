package dev.rondo.etcd.balancer.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionEventTest {
  @Test
  void clusterIdsAreWrittenInHexadecimal() {
    assertThat(new ConnectionEvent.ClusterChanged(0xcdf818194e3a8c32L, 0xc1))
        .hasToString("ClusterChanged[before=cdf818194e3a8c32, clusterId=c1]");
  }
}
