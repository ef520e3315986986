package dev.rondo.etcd.integration.rig;

import static dev.rondo.etcd.testing.fault.Fault.DISCONNECTED;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.Fault.VERY_LATE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.Fault;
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
  private final FaultRig rig;
  private final Random random;
  private final List<Fault> pending = new ArrayList<>(); // so that short runs have each kind too

  public FaultSchedule(FaultRig rig, Random random) {
    this.rig = rig;
    this.random = random;
  }

  /**
   * Runs and prints faults for at least {@code length}, and then waits until the cluster is
   * healthy. Meanwhile, each step is repeated in a thread of its own. Throws if a step has thrown.
   */
  public void run(Duration length, List<Runnable> steps) {
    List<ClientRounds> loops =
        steps.stream().map(step -> new ClientRounds(List.of(step), 1)).toList();
    try {
      long start = System.nanoTime();
      while (System.nanoTime() - start < length.toNanos()) {
        Fault fault = draw();
        Duration duration = ofMillis(1_000 + random.nextInt(2_000));
        List<EtcdMember> victims = victims();
        System.out.printf("%s: %s %s for %s%n", rig, victims, fault, duration);
        rig.during(fault, victims, () -> Sleep.of(duration));
        Sleep.of(ofMillis(500 + random.nextInt(1_000)));
      }
      rig.cluster().awaitHealthy(ofSeconds(60));
    } finally {
      loops.forEach(ClientRounds::stop);
      Closing.all(loops.stream().<Runnable>map(loop -> loop::close).toList());
    }
  }

  private Fault draw() {
    if (pending.isEmpty()) {
      pending.addAll(List.of(KILLED, FROZEN, ISOLATED, DISCONNECTED, VERY_LATE));
      Collections.shuffle(pending, random);
    }
    return pending.remove(0);
  }

  private List<EtcdMember> victims() {
    boolean isLeader = random.nextInt(3) == 0;
    int count = random.nextInt(8) == 0 ? 2 : 1;
    List<EtcdMember> members = new ArrayList<>(rig.cluster().members());
    Collections.shuffle(members, random);
    if (isLeader) {
      EtcdMember leader = rig.leader();
      members.remove(leader);
      members.add(0, leader);
    }
    return members.subList(0, count);
  }
}
