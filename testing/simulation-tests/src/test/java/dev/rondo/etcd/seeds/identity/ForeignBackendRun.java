package dev.rondo.etcd.seeds.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client whose L7 load balancer gets a backend in a second cluster for a while. Requests reach
 * that cluster, but none of its responses may reach the application.
 */
public final class ForeignBackendRun {
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  private final EventLoop loop;
  private final ClusterSetup setup;
  private final SimulatedCluster cluster;
  private final ConsensusModel foreign;
  private final SimulatedProcess process;
  private final List<ConnectionEvent> events = new ArrayList<>();

  private ForeignBackendRun(EventLoop loop) {
    var logins = new LoginSetup(Duration.ofMinutes(5), loop.chance(0.5), /* isStrict= */ true);
    this.loop = loop;
    this.setup =
        new ClusterSetup(
            "3.7.4",
            3,
            Integer.MAX_VALUE,
            loop.chance(0.3) ? Optional.of(logins) : Optional.empty());
    this.cluster = new SimulatedCluster(loop, setup);
    this.foreign = ConsensusModel.foreign(loop, setup);
    this.process = cluster.newProcess(Addressing.REQUESTS);
  }

  /** Runs the scenario that the loop's seed draws. */
  public static void run(EventLoop loop) {
    new ForeignBackendRun(loop).run();
  }

  private Etcd connect() {
    boolean isExactlyOnce = loop.chance(0.5);
    boolean allowsNewCluster = loop.chance(0.5);
    loop.note(setup, "exactlyOnce", isExactlyOnce, "allowNewCluster", allowsNewCluster);
    if (loop.chance(0.5)) {
      process.front().goRound();
    }
    ConnectionBuilder<Etcd> builder =
        Etcd.builder()
            .calls(call -> call.exactlyOnce(isExactlyOnce))
            .allowNewCluster(allowsNewCluster)
            .listener(events::add);
    setup.logins().ifPresent(logins -> builder.user("shop", "password"));
    return process.connect(builder);
  }

  private void run() {
    try (Etcd etcd = connect();
        KeyCache cache = etcd.kv().cache(KeyRange.prefix("key"))) {
      etcd.kv().put("owner", "own");
      KeptLease lease = etcd.leases().keep(Duration.ofSeconds(60));

      process.addBackend(loop.oneOf(foreign.members()));
      for (int i = 0; i < 20; i++) {
        readAndWrite(etcd, "key" + i);
        cluster.advance(loop.millis(1, 1_000));
      }
      process.front().offer(cluster.members());

      var last = etcd.kv().with(call -> call.timeout(RECOVERY).exactlyOnce(true)).put("key", "");
      assertThat(cache.awaitRevision(last.header().revision()).map().values())
          .containsExactlyElementsOf(cluster.history().current().range("key"));
      assertThat(lease.status().state()).isNotEqualTo(LeaseState.LOST);
      assertThat(events)
          .noneMatch(ConnectionEvent.StoreReplaced.class::isInstance)
          .noneMatch(ConnectionEvent.ClusterChanged.class::isInstance);
    }
  }

  private void readAndWrite(Etcd etcd, String key) {
    try {
      assertThat(etcd.kv().get("owner")).as("a key of the client's cluster").isPresent();
    } catch (EtcdException e) {
      // With logins, the foreign cluster rejects the token in an error, which has no cluster ID.
      assertThat(setup.logins()).as("a get has failed: %s", e).isPresent();
    }
    try {
      etcd.kv().put(key, "");
      assertThat(cluster.history().current().get(key)).as("an acknowledged put").isPresent();
    } catch (EtcdException e) {
      if (e.outcome() == WriteOutcome.NOT_APPLIED) {
        assertThat(cluster.history().current().get(key)).isEmpty();
        assertThat(foreign.history().current().get(key)).isEmpty();
      }
    }
  }
}
