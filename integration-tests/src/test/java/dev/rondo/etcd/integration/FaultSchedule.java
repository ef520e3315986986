package dev.rondo.etcd.integration;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Runs random faults: it kills or freezes members, isolates them from their peers, cuts the
 * connections of their clients, or delays their responses. Most faults hit one member, often the
 * leader. Each lasts one to three seconds and is followed by a pause.
 */
public final class FaultSchedule {
  private enum Fault {
    KILL,
    PAUSE,
    ISOLATE,
    CUT,
    DELAY;

    private static final Duration LATE = Duration.ofMillis(75);

    void begin(EtcdMember victim) {
      switch (this) {
        case KILL -> victim.kill();
        case PAUSE -> victim.pause();
        case ISOLATE -> victim.isolate();
        case CUT -> victim.proxy().cut();
        case DELAY -> victim.proxy().delay(LATE);
      }
    }

    void end(EtcdMember victim) {
      switch (this) {
        case KILL -> victim.restart();
        case PAUSE -> victim.resume();
        case ISOLATE -> victim.heal();
        case CUT -> victim.proxy().cut();
        case DELAY -> victim.proxy().heal();
      }
    }
  }

  private final EtcdCluster cluster;
  private final Random random;
  // so that short runs have each kind of fault as well
  private final List<Fault> pending = new ArrayList<>();
  private final List<String> done = new ArrayList<>();

  public FaultSchedule(EtcdCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Runs faults for at least {@code length}. At the end all members are running and connected. */
  public void run(Duration length) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < length.toNanos()) {
      round();
      Sleep.of(Duration.ofMillis(500 + random.nextInt(1_000)));
    }
  }

  /** Returns a description of each fault so far. */
  public List<String> done() {
    return List.copyOf(done);
  }

  private void round() {
    Fault fault = draw();
    Duration duration = Duration.ofMillis(1_000 + random.nextInt(2_000));
    List<EtcdMember> victims = victims();
    victims.forEach(fault::begin);
    Sleep.of(duration);
    victims.forEach(fault::end);
    done.add(
        fault
            + " "
            + victims.stream().map(EtcdMember::name).toList()
            + " for "
            + duration.toMillis()
            + " ms");
  }

  private Fault draw() {
    if (pending.isEmpty()) {
      pending.addAll(List.of(Fault.values()));
      Collections.shuffle(pending, random);
    }
    return pending.remove(0);
  }

  private List<EtcdMember> victims() {
    boolean isLeader = random.nextInt(3) == 0;
    int count = random.nextInt(8) == 0 ? 2 : 1;
    List<EtcdMember> members = new ArrayList<>(cluster.members());
    Collections.shuffle(members, random);
    if (isLeader) {
      EtcdMember leader = cluster.awaitLeader();
      members.remove(leader);
      members.add(0, leader);
    }
    return List.copyOf(members.subList(0, count));
  }
}
