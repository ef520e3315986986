package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests changes of the endpoint list by the application. */
@WithFaultRig
@Timeout(120)
class EndpointSwapTest {
  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdCluster etcd;
  private Connection connection;
  private KvClient kv;

  @BeforeEach
  void start() {
    etcd = rig.start();
    connection = rig.connect(etcd.member(0)).connection();
    kv = KvClient.over(connection);
    kv.put("a", "1");
  }

  private List<String> others() {
    return List.of(etcd.member(1).endpoint(), etcd.member(2).endpoint());
  }

  private String read() {
    return kv.get("a").orElseThrow().value().utf8();
  }

  @Test
  void readsSucceedIfTheOnlyEndpointIsReplacedBeforeItDies() {
    connection.replaceEndpoints(others());
    rig.begin(KILLED, etcd.member(0));

    assertThat(read()).isEqualTo("1");
  }

  @Test
  void readsSucceedIfTheOnlyEndpointIsReplacedAfterItDied() {
    rig.begin(KILLED, etcd.member(0));
    connection.replaceEndpoints(others());

    assertThat(read()).isEqualTo("1");
  }

  @Test
  void aPutRightAfterTheSwapSucceeds() {
    for (int i = 0; i < 50; i++) {
      EtcdMember next = etcd.member(i % 3);
      connection.replaceEndpoints(List.of(next.endpoint()));
      kv.put("a", Integer.toString(i));
    }

    assertThat(read()).isEqualTo("49");
  }

  @Test
  void statusRejectsAnUnlistedEndpointUntilItIsAdded() {
    MaintenanceClient maintenance = MaintenanceClient.over(connection);
    EtcdMember other = etcd.member(1);
    assertThatThrownBy(() -> maintenance.status(Endpoint.parse(other.endpoint())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("endpoint must be one of [" + etcd.member(0).endpoint() + "]");

    connection.replaceEndpoints(others());

    assertThat(maintenance.status(Endpoint.parse(other.endpoint())).header().memberId())
        .isEqualTo(MemberId.of(other.id()));
  }
}
