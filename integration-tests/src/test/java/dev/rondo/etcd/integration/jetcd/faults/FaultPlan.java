package dev.rondo.etcd.integration.jetcd.faults;

import dev.rondo.etcd.integration.jetcd.faults.ClusterFault.Mishap;
import dev.rondo.etcd.integration.jetcd.faults.ClusterFault.Victims;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The faults that one cluster and one start of the program go through. */
record FaultPlan(int members, long seed) {
  /** Returns the plans for one member and for three; {@code -Drondo.seed} chooses the seed. */
  static List<FaultPlan> all() {
    Long chosen = Long.getLong("rondo.seed");
    LongStream seeds =
        chosen == null ? LongStream.rangeClosed(1, Lengths.of(1, 3)) : LongStream.of(chosen);
    return seeds
        .boxed()
        .flatMap(seed -> Stream.of(new FaultPlan(1, seed), new FaultPlan(3, seed)))
        .toList();
  }

  List<ClusterFault> faults(Random random) {
    List<ClusterFault> faults =
        new ArrayList<>(Lengths.areFull() ? everyFault(random) : someFaults(random));
    Collections.shuffle(faults, random);
    return faults;
  }

  private List<ClusterFault> someFaults(Random random) {
    return members == 1
        ? List.of(
            ClusterFault.of(Mishap.STALL, Victims.ALL, 11, 12, random),
            ClusterFault.of(Mishap.RESTORE_WITH_NEW_IDS, Victims.ALL, 3, 4, random),
            ClusterFault.of(Mishap.BURST, Victims.ALL, 0, 0, random))
        : List.of(
            ClusterFault.of(Mishap.STALL, Victims.FOLLOWER, 3, 4, random),
            ClusterFault.of(Mishap.STALL, Victims.LEADER, 2, 4, random),
            ClusterFault.of(Mishap.RESTART, Victims.ALL, 0, 1, random));
  }

  private List<ClusterFault> everyFault(Random random) {
    List<ClusterFault> faults = new ArrayList<>();
    for (Victims victims : members == 1 ? List.of(Victims.ALL) : List.of(Victims.values())) {
      faults.add(ClusterFault.of(Mishap.STALL, victims, 2, 10, random));
      faults.add(ClusterFault.of(Mishap.STALL, victims, 11, 15, random));
      faults.add(ClusterFault.of(Mishap.RESTART, victims, 0, 12, random));
    }
    // Of all members only: then all of jetcd's writes are lost, and none of them by luck.
    faults.add(ClusterFault.of(Mishap.CRASH, Victims.ALL, 4, 8, random));
    faults.add(ClusterFault.of(Mishap.RESTORE, Victims.ALL, 0, 6, random));
    faults.add(ClusterFault.of(Mishap.RESTORE_WITH_NEW_IDS, Victims.ALL, 0, 6, random));
    faults.add(ClusterFault.of(Mishap.BURST, Victims.ALL, 0, 0, random));
    return faults;
  }
}
