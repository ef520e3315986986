package dev.rondo.etcd.benchmarks.slow;

import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Measures one row for one client, while all other clients are idle. */
final class ClientTurn {
  static final int READERS = 4;

  private static final List<Duration> DISTANCES =
      List.of(Duration.ZERO, Duration.ofMillis(2), Duration.ofMillis(30));

  /** How long readers run before they count, if nothing has changed. */
  private static final Duration START = Duration.ofMillis(250);

  /** How long a client may take to notice that a member is slow. */
  private static final Duration NOTICE = Duration.ofSeconds(1);

  /** How long a client may take to notice that the member has recovered. */
  private static final Duration RECOVERY = Duration.ofSeconds(2);

  /** Its bounds are values of {@link System#nanoTime}. */
  private record CountedTime(long begin, long end) {
    Reads of(List<TimedCall> calls) {
      return Reads.between(begin, end, calls);
    }
  }

  private final ClientProcess client;
  private final EtcdCluster cluster;
  private final SlowRow row;

  ClientTurn(ClientProcess client, EtcdCluster cluster, SlowRow row) {
    this.client = client;
    this.cluster = cluster;
    this.row = row;
  }

  /** Reads from the healthy cluster, so that the JVM compiles the client's code. */
  void warmUp(Duration time) throws IOException, InterruptedException {
    var unused = read(cluster.endpoints(), Duration.ZERO, time);
  }

  /** Measures the reads before, during and after the fault of a follower, without a break. */
  SlowFigures withSlowFollower(Duration window) throws IOException, InterruptedException {
    EtcdMember follower = followerInUse();
    long id = follower.id();
    begin(cluster.endpoints());
    CountedTime before = count(START, window);
    Runnable recovery = slowDown(follower);
    CountedTime during = count(NOTICE, window);
    recovery.run();
    CountedTime after = count(RECOVERY, window);
    List<TimedCall> calls = end();
    if (cluster.awaitLeader() == follower) {
      throw new IllegalStateException("the slow follower has become the leader");
    }
    return SlowFigures.of(before.of(calls).plus(after.of(calls)), during.of(calls), id);
  }

  /**
   * Returns a follower that answers the client. If the client uses only the leader, as IBM's may,
   * another member is made leader.
   */
  private EtcdMember followerInUse() throws IOException, InterruptedException {
    begin(cluster.endpoints());
    Thread.sleep(START.toMillis());
    Set<Long> used = client.answering();
    var unused = end();
    EtcdMember leader = cluster.awaitLeader();
    List<EtcdMember> followers = cluster.followers();
    for (EtcdMember follower : followers) {
      if (used.contains(follower.id())) {
        return follower;
      }
    }
    leader.etcdctl("move-leader", Long.toHexString(followers.get(0).id()));
    cluster.awaitHealthy(Duration.ofSeconds(10));
    return leader;
  }

  /** Begins the fault, and returns what ends it. */
  private Runnable slowDown(EtcdMember follower) {
    return switch (row) {
      case LATE_30, LATE_150 -> {
        follower.delayClients(Duration.ofMillis(row == SlowRow.LATE_30 ? 30 : 150));
        yield () -> follower.delayClients(Duration.ZERO);
      }
      case THROTTLED -> {
        follower.throttle(Duration.ofMillis(40), Duration.ofMillis(200));
        yield follower::unthrottle;
      }
      case SLOW_PEERS -> {
        follower.delayPeers(Duration.ofMillis(30));
        yield () -> follower.delayPeers(Duration.ZERO);
      }
      case LINEARIZABLE, SERIALIZABLE -> throw new IllegalArgumentException(row + " has no fault");
    };
  }

  /**
   * Measures the reads with all endpoints, and with each single one for half as long. The leader is
   * the farthest member in round 0, the nearest in round 1, and so on.
   */
  DistanceFigures atDistances(Duration window, int round) throws IOException, InterruptedException {
    List<EtcdMember> members = new ArrayList<>(cluster.followers());
    members.add(cluster.leader());
    Collections.rotate(members, round);
    for (int i = 0; i < members.size(); i++) {
      members.get(i).delayClients(DISTANCES.get(i));
    }
    // The client remembers the distances of its last turn, so it gets the time of a recovery.
    Reads all = read(cluster.endpoints(), RECOVERY, window);
    List<Reads> singles = new ArrayList<>();
    for (EtcdMember member : members) {
      singles.add(read(List.of(member.endpoint()), START, window.dividedBy(2)));
    }
    members.forEach(member -> member.delayClients(Duration.ZERO));
    return DistanceFigures.of(all, singles);
  }

  private Reads read(List<String> endpoints, Duration uncounted, Duration window)
      throws IOException, InterruptedException {
    begin(endpoints);
    CountedTime counted = count(uncounted, window);
    return counted.of(end());
  }

  private void begin(List<String> endpoints) throws IOException, InterruptedException {
    client.use(endpoints);
    client.beginReadingWithoutPause(READERS, row.consistency());
    client.awaitAnswer();
  }

  private static CountedTime count(Duration uncounted, Duration window)
      throws InterruptedException {
    long begin = System.nanoTime() + uncounted.toNanos();
    Thread.sleep(uncounted.plus(window).toMillis());
    return new CountedTime(begin, begin + window.toNanos());
  }

  private List<TimedCall> end() throws IOException {
    client.stop();
    return client.calls();
  }
}
