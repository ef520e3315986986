package dev.rondo.etcd.seeds.lost;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that no observer of an election is wrong about its leader for longer than 10 s. */
final class ObserverCheck {
  private static final Duration BOUND = Duration.ofSeconds(10);

  private final SimulatedCluster cluster;
  private final Lane checks;
  private final String name;
  private final List<Optional<KeyValue>> observed = new ArrayList<>(); // by observer
  private Optional<KeyValue> leader = Optional.empty();
  private long changedAt; // a revision

  ObserverCheck(SimulatedCluster cluster, Lane checks, String name) {
    this.cluster = cluster;
    this.checks = checks;
    this.name = name;
    cluster.history().onCommit(entry -> committed(entry.revision()));
  }

  void observe(CoordinationClient client) {
    int index = observed.size();
    observed.add(Optional.empty());
    client.election(name).observe(reported -> observed.set(index, reported));
  }

  /** An event that is lost about a candidate who waits shows only once that candidate leads. */
  private void committed(long revision) {
    Optional<KeyValue> now =
        TurnCheck.queue(cluster.history().current(), name + "/", revision).stream().findFirst();
    if (!now.equals(leader)) {
      leader = now;
      changedAt = revision;
      checks.after(BOUND, () -> checkUnlessChangedSince(revision));
    }
  }

  private void checkUnlessChangedSince(long revision) {
    if (changedAt == revision && !areCurrent()) {
      cluster
          .loop()
          .fail(
              new AssertionError(
                  "%s has led for %s, but the observers have %s"
                      .formatted(leader, BOUND, observed)));
    }
  }

  boolean areCurrent() {
    return observed.stream().allMatch(leader::equals);
  }
}
