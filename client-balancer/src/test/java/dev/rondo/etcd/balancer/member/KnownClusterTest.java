package dev.rondo.etcd.balancer.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which endpoints are suspected of leading to a foreign cluster. */
class KnownClusterTest {
  private static final long OWN_ID = 1;
  private static final long FOREIGN_ID = 2;
  private static final long UNSEEN_ID = 3;
  private static final Endpoint OWN = Endpoint.parse("http://own.test");
  private static final Endpoint FOREIGN = Endpoint.parse("http://foreign.test");
  private static final Endpoint UNREACHED = Endpoint.parse("http://unreached.test");

  private final KnownCluster cluster = new KnownCluster();

  @BeforeEach
  void reachTheOwnCluster() {
    cluster.endpointsChanged(Set.of(OWN, FOREIGN, UNREACHED));
    cluster.choose(OWN_ID);
    cluster.addKnownEndpoint(OWN, 1);
  }

  @Test
  void aForeignEndpointIsSuspectWhicheverIdItReports() {
    cluster.recordForeignEndpoint(FOREIGN, FOREIGN_ID);

    assertThat(cluster.suspects(UNSEEN_ID)).containsExactly(FOREIGN);
  }

  @Test
  void aForeignIdStaysSuspectAfterItsEndpointWasRemoved() {
    cluster.recordForeignEndpoint(FOREIGN, FOREIGN_ID);

    cluster.endpointsChanged(Set.of(OWN, UNREACHED));

    assertThat(cluster.suspects(FOREIGN_ID)).containsExactly(UNREACHED);
  }

  @Test
  void aHostThatIsRestoredFirstRaisesNoSuspicion() {
    cluster.removeKnownEndpoint(OWN);

    cluster.recordForeignEndpoint(OWN, UNSEEN_ID);

    assertThat(cluster.suspects(UNSEEN_ID)).isEmpty();
  }

  @Test
  void aSwitchToAnotherClusterEndsAllSuspicion() {
    cluster.recordForeignEndpoint(FOREIGN, FOREIGN_ID);

    cluster.choose(UNSEEN_ID);

    assertThat(cluster.suspects(FOREIGN_ID)).isEmpty();
  }
}
