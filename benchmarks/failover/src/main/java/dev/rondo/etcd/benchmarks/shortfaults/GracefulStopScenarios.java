package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The scenarios in which a member gets SIGTERM, and is started again as soon as it has ended. */
final class GracefulStopScenarios {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final int HOLDERS = 10;

  private final EtcdCluster cluster;

  GracefulStopScenarios(EtcdCluster cluster) {
    this.cluster = cluster;
  }

  void restartOnlyMember(List<Entrant> entrants) throws IOException, InterruptedException {
    EtcdMember member = cluster.member(0);
    Process watcher = startGoWatcher(member);
    try {
      acquireLocks(entrants);
      long start = System.nanoTime();
      member.stop();
      member.restart();
      member.awaitReady();
      double seconds = (System.nanoTime() - start) / 1e9;
      // etcd restarts with full TTLs, so the key of an abandoned lock lives that long.
      Thread.sleep(TTL.plusSeconds(3).toMillis());
      for (Entrant entrant : entrants) {
        long lost = entrant.groups().stream().filter(this::hasLostLock).count();
        entrant.figures().addShare("Lost locks", lost, HOLDERS);
        entrant.figures().addLongest("Time until the member is back, s", seconds);
      }
    } finally {
      watcher.destroyForcibly();
    }
  }

  /** etcdctl uses etcd's Go client, which keeps its stream open after GOAWAY. */
  private static Process startGoWatcher(EtcdMember member) throws IOException {
    String etcdctl = EtcdBackend.any().etcdctl().program().toString();
    return new ProcessBuilder(etcdctl, "--endpoints=" + member.endpoint(), "watch", "any")
        .redirectError(Redirect.DISCARD)
        .start();
  }

  /** Spreads the holders evenly over the renewal interval, which is a third of the TTL. */
  private void acquireLocks(List<Entrant> entrants) throws IOException, InterruptedException {
    for (Entrant entrant : entrants) {
      for (int i = 0; i < HOLDERS; i++) {
        var unused = entrant.open(1, cluster.endpoints());
      }
    }
    long start = System.nanoTime();
    for (int i = 0; i < HOLDERS; i++) {
      for (Entrant entrant : entrants) {
        entrant.groups().get(i).hold(TTL);
      }
      TimeUnit.NANOSECONDS.sleep(start + TTL.toNanos() / 3 * (i + 1) / HOLDERS - System.nanoTime());
    }
    Thread.sleep(TTL.toMillis() / 3);
  }

  private boolean hasLostLock(RemoteGroup holder) {
    return cluster.etcdctl("get", "--prefix", ClientGroup.locks(holder.name())).isBlank();
  }

  void stopLeaders(Entrant entrant, int stops) throws IOException, InterruptedException {
    double waitWithoutClient = restartLeader();
    RemoteGroup writer = entrant.open(1, cluster.endpoints());
    writer.call(CalledOperation.WRITE, CallPace.perSecond(1000));
    Thread.sleep(1000);
    long start = System.nanoTime();
    List<Double> waits = new ArrayList<>();
    for (int i = 0; i < stops; i++) {
      Thread.sleep(2000); // for the client to reconnect to the previous leader
      waits.add(restartLeader());
    }
    List<TimedCall> puts = writer.stop().stream().filter(put -> put.end() > start).toList();
    FigureColumn figures = entrant.figures();
    figures.addFailed("Failed puts in " + stops + " stops per round", puts);
    figures.addLongestCall(puts);
    for (double wait : waits) {
      figures.addMedian("Median wait of the member for the client, ms", wait);
      figures.addLongest("Longest wait of the member for the client, ms", wait);
    }
    figures.addMedian("Wait of a member without any client, ms", waitWithoutClient);
  }

  /** Returns for how many milliseconds the leader waited for its clients. */
  private double restartLeader() throws IOException {
    EtcdMember leader = cluster.awaitLeader();
    leader.stop();
    double wait = new StopLog(Files.readAllLines(leader.log())).waitMillis();
    leader.restart();
    cluster.awaitHealthy(Duration.ofSeconds(30));
    return wait;
  }
}
