package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time that the periodic probes do not disturb a long defragmentation. */
class DefragmentationTest {
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aLongDefragmentationKeepsItsConnection(boolean isLeader, boolean hasPassword) {
    var setup = ClusterSetup.of("3.7.4");
    List<ConnectionEvent> events = new ArrayList<>();
    var builder = Etcd.builder().listener(events::add);
    if (hasPassword) {
      setup =
          setup.withLogins(new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true));
      builder.user("root", "password");
    }
    try (var cluster = new SimulatedCluster(new EventLoop(1), setup)) {
      Etcd etcd = cluster.newProcess().connect(builder);
      etcd.kv().put("key", "value");
      cluster.advance(ofSeconds(5));
      SimulatedMember member = isLeader ? cluster.leader() : cluster.followers().get(0);
      events.clear();

      var maintenance = etcd.maintenance().async().with(call -> call.timeout(ofMinutes(5)));
      var defragmentation = maintenance.defragment(Endpoint.parse(member.endpoint()));
      cluster.advance(ofSeconds(150));
      assertThat(defragmentation).isNotDone();
      member.heal();
      cluster.advance(ofSeconds(1));

      assertThat(defragmentation).isCompleted();
      assertThat(events).isEmpty();
      assertThat(etcd.connection().endpoints())
          .allMatch(endpoint -> endpoint.verdict() == MemberVerdict.HEALTHY);
      etcd.kv().put("key", "value");
    }
  }
}
