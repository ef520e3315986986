package dev.rondo.etcd.seeds.lost;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks for one queue that only its head holds the lock, and that the head gets its turn within
 * the time that the manual promises.
 */
final class TurnCheck {
  private final SimulatedCluster cluster;
  private final EventLoop loop;
  private final Lane checks;
  private final String prefix;
  private final int permits;

  // All by fencing token.
  private final Map<Long, Integer> joinedAt = new HashMap<>(); // the position in the queue
  private final Set<Long> due = new HashSet<>();
  private final Set<Long> served = new HashSet<>();

  TurnCheck(SimulatedCluster cluster, Lane checks, String name, int permits) {
    this.cluster = cluster;
    this.loop = cluster.loop();
    this.checks = checks;
    this.prefix = name + "/";
    this.permits = permits;
    cluster.history().onCommit(entry -> committed(entry.revision()));
  }

  /** Returns the keys under a prefix, the oldest first. */
  static List<KeyValue> queue(Epoch store, String prefix, long revision) {
    return store.range(prefix, revision).stream()
        .sorted(Comparator.comparing(KeyValue::createRevision))
        .toList();
  }

  private void committed(long revision) {
    List<KeyValue> queue = queue(cluster.history().current(), prefix, revision);
    long readers = queue.stream().takeWhile(kv -> kv.key().utf8().startsWith(prefix + "r")).count();
    for (int ahead = 0; ahead < queue.size(); ahead++) {
      long token = queue.get(ahead).createRevision().value();
      joinedAt.putIfAbsent(token, ahead + 1 - permits);
      if (ahead < Math.max(permits, readers) && due.add(token)) {
        Duration bound = bound(joinedAt.getOrDefault(token, 0));
        loop.note("token", token, "is at the head of", prefix);
        checks.after(bound, () -> checkServed(token, bound));
      }
    }
  }

  /** The manual's rule, which does not use the client's code. */
  private static Duration bound(long position) {
    return Duration.ofMillis(Math.max(10_000, Math.min(300_000, 100 * position * position)));
  }

  private void checkServed(long token, Duration bound) {
    boolean isQueued =
        cluster.history().current().range(prefix).stream()
            .anyMatch(kv -> kv.createRevision().value() == token);
    if (isQueued && !served.contains(token)) {
      loop.fail(
          new AssertionError(
              "token %s has been at the head of %s for %s".formatted(token, prefix, bound)));
    }
  }

  void served(long token) {
    loop.note("token", token, "holds", prefix);
    served.add(token);
    if (!due.contains(token)) {
      loop.fail(new AssertionError("token %s holds %s out of turn".formatted(token, prefix)));
    }
  }
}
