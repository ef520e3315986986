package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The scenarios in which clients watch a key that has not changed since the last compaction. */
final class QuietWatchScenarios {
  private static final int WATCHERS = 12;
  private static final String QUIET_KEY = ClientGroup.sharedKey(Entrant.VALUE_BYTES);

  /** With this delay of each sync, etcd 3.7 needs about 6 s to defragment an empty store. */
  private static final Duration SYNC_DELAY = Duration.ofMillis(1200);

  private final EtcdCluster cluster;
  private final List<Entrant> entrants;

  QuietWatchScenarios(EtcdCluster cluster, List<Entrant> entrants) {
    this.cluster = cluster;
    this.entrants = entrants;
  }

  void compactAndDefragment() throws IOException, InterruptedException {
    for (Entrant entrant : entrants) {
      startWatches(entrant);
    }
    Thread.sleep(3000);
    compact(writeOtherKeyFor(Duration.ofSeconds(2)));
    List<EtcdMember> members = new ArrayList<>(cluster.followers());
    members.add(cluster.leader());
    for (EtcdMember member : members) {
      double seconds = defragmentSlowly(member);
      entrants.forEach(
          entrant -> entrant.figures().addMedian("Median defragmentation, s", seconds));
      Thread.sleep(2000);
    }
    countLostWatches();
  }

  @SuppressWarnings("try") // the disk is slow as long as the block lasts
  private static double defragmentSlowly(EtcdMember member) {
    try (var disk = new SlowDisk(member, SYNC_DELAY)) {
      long start = System.nanoTime();
      member.etcdctl("defrag", "--command-timeout=60s");
      return (System.nanoTime() - start) / 1e9;
    }
  }

  void pauseFollower() throws IOException, InterruptedException {
    EtcdMember follower = cluster.followers().get(0);
    for (Entrant entrant : entrants) {
      long before = watchesAt(follower);
      startWatches(entrant);
      entrant
          .figures()
          .addShare("Watches at that follower", watchesAt(follower) - before, WATCHERS);
      // A client without calls would not notice so short a pause.
      entrant.group().call(CalledOperation.READ, CallPace.perSecond(10 * WATCHERS));
    }
    long oldestKept = writeOtherKeyFor(Duration.ofSeconds(5));
    var unused = writeOtherKeyFor(Duration.ofSeconds(15));
    compact(oldestKept);
    follower.pause();
    Thread.sleep(1200);
    follower.resume();
    Thread.sleep(2000);
    countLostWatches();
  }

  private static long watchesAt(EtcdMember member) {
    return (long) new MemberMetrics(member.metrics()).value("etcd_debugging_mvcc_watcher_total");
  }

  /** Returns once each watch has received an event, which proves that it is established. */
  private void startWatches(Entrant entrant) throws IOException {
    RemoteGroup group = entrant.open(WATCHERS, cluster.endpoints());
    group.watch();
    Polling.await(
        "an event at each watch of " + group.name(),
        Duration.ofSeconds(30),
        () -> {
          cluster.etcdctl("put", QUIET_KEY, "first");
          return group.liveWatches() == WATCHERS;
        });
  }

  /** Returns the revision of the last write. */
  private long writeOtherKeyFor(Duration time) throws InterruptedException {
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; ) {
      cluster.etcdctl("put", "other", "value");
      Thread.sleep(250);
    }
    return cluster.leader().status().getHeader().getRevision();
  }

  private void compact(long revision) {
    cluster.etcdctl("compact", "--physical", Long.toString(revision));
  }

  /** Changes the quiet key, and counts the watches that have not received the event after 4 s. */
  private void countLostWatches() throws IOException, InterruptedException {
    cluster.etcdctl("put", QUIET_KEY, "last");
    Thread.sleep(4000);
    for (Entrant entrant : entrants) {
      long alive =
          entrant.group().heard().stream()
              .filter(event -> event.endsWith(" last"))
              .map(event -> event.split(" ", 2)[0])
              .distinct()
              .count();
      entrant
          .figures()
          .addShare("Watches that ended or missed the next event", WATCHERS - alive, WATCHERS);
    }
  }
}
