package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The routine events of a client that calls at a fixed rate. */
final class CallScenarios {
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final Duration SETTLING = Duration.ofSeconds(4);

  private final RoutineTurn turn;
  private final EtcdCluster cluster;

  CallScenarios(RoutineTurn turn) {
    this.turn = turn;
    this.cluster = turn.fronted().cluster();
  }

  void pauseLeader() throws IOException, InterruptedException {
    long term = turn.raftTerm();
    RemoteGroup client = startWriter();

    List<Long> pauses = suspendLeader(4, Duration.ofMillis(800));

    turn.reportCalls(since(pauses.get(0), client.stop()));
    turn.report("elections", turn.raftTerm() - term);
  }

  void freezeLeader() throws IOException, InterruptedException {
    RemoteGroup client = startWriter();

    List<Long> freezes = suspendLeader(5, Duration.ofSeconds(4));

    List<TimedCall> calls = since(freezes.get(0), client.stop());
    double[] waits =
        freezes.stream()
            .mapToDouble(freeze -> secondsToFirst(TimedCall::hasSucceeded, freeze, calls))
            .toArray();
    turn.reportDecimal("until a put succeeds, median, s", Spread.of(waits).median());
    turn.reportCalls(calls);
  }

  void killFollower() throws IOException, InterruptedException {
    EtcdMember follower = cluster.followers().get(0);
    long id = follower.id();
    turn.warmUp();
    RemoteGroup client = turn.open(1);
    client.call(CalledOperation.READ, CallPace.every(INTERVAL));
    Thread.sleep(SETTLING.toMillis());

    follower.kill();
    Thread.sleep(2000);
    follower.restart();
    follower.awaitApplied();
    long back = System.nanoTime();
    Thread.sleep(10_000);

    follower.kill();
    Thread.sleep(10_000);
    long connects = follower.proxy().accepted();
    Thread.sleep(10_000);

    turn.report("dead for 10 s: connects in the next 10 s", follower.proxy().accepted() - connects);
    turn.reportDecimal(
        "back after 2 s: until it is used, s",
        secondsToFirst(call -> call.member() == id, back, client.stop()));
  }

  private RemoteGroup startWriter() throws IOException, InterruptedException {
    turn.warmUp();
    RemoteGroup client = turn.open(1);
    client.call(CalledOperation.WRITE, CallPace.every(INTERVAL));
    Thread.sleep(SETTLING.toMillis());
    return client;
  }

  /** Returns the {@link System#nanoTime} at which each pause began. */
  private List<Long> suspendLeader(int times, Duration length) throws InterruptedException {
    List<Long> starts = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      EtcdMember leader = cluster.awaitLeader();
      leader.pause();
      starts.add(System.nanoTime());
      Thread.sleep(length.toMillis());
      leader.resume();
      Thread.sleep(SETTLING.toMillis());
    }
    return starts;
  }

  private static List<TimedCall> since(long time, List<TimedCall> calls) {
    return calls.stream().filter(call -> call.end() >= time).toList();
  }

  /** Returns the time to the first end of a wanted call that began after {@code time}. */
  private static double secondsToFirst(
      Predicate<TimedCall> wanted, long time, List<TimedCall> calls) {
    return calls.stream()
        .filter(call -> call.start() >= time && wanted.test(call))
        .mapToDouble(call -> (call.end() - time) / 1e9)
        .min()
        .orElse(Double.POSITIVE_INFINITY);
  }
}
