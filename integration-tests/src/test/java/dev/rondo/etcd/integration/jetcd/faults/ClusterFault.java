package dev.rondo.etcd.integration.jetcd.faults;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.integration.OpenSockets;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * What happens to the cluster in one round.
 *
 * @param length how long it holds after the program has started its calls
 */
record ClusterFault(Mishap mishap, Victims victims, Duration length) {
  enum Mishap {
    /** Members are frozen, and then resumed. */
    STALL,
    /** Members are killed, and then started. */
    RESTART,
    /** Members are frozen, and then killed and started: calls that were sent are lost. */
    CRASH,
    RESTORE,
    RESTORE_WITH_NEW_IDS,
    /** The program starts tens of thousands of puts at once. */
    BURST;

    boolean isRestore() {
      return this == RESTORE || this == RESTORE_WITH_NEW_IDS;
    }
  }

  enum Victims {
    FOLLOWER,
    LEADER,
    ALL
  }

  /** Returns a fault with a random length, in seconds. */
  static ClusterFault of(Mishap mishap, Victims victims, int least, int most, Random random) {
    return new ClusterFault(
        mishap, victims, Duration.ofMillis(random.nextLong(least * 1000L, most * 1000L + 1)));
  }

  /** Runs a task while the fault holds, and returns when all members serve again. */
  void inflict(EtcdCluster cluster, List<Process> clients, Path backup, Runnable task) {
    EtcdMember leader = cluster.awaitLeader();
    List<EtcdMember> members =
        switch (victims) {
          case FOLLOWER -> List.of(cluster.member(leader == cluster.member(0) ? 1 : 0));
          case LEADER -> List.of(leader);
          case ALL -> cluster.members();
        };
    switch (mishap) {
      case STALL, CRASH -> members.forEach(EtcdMember::pause);
      case RESTART, RESTORE, RESTORE_WITH_NEW_IDS ->
          OpenSockets.killAndAwaitClosed(members, clients);
      case BURST -> {}
    }
    task.run();
    Sleep.of(length);
    switch (mishap) {
      case STALL -> members.forEach(EtcdMember::resume);
      case RESTART, CRASH -> {
        members.forEach(EtcdMember::kill);
        members.forEach(EtcdMember::restart);
      }
      case RESTORE -> cluster.restore(backup);
      case RESTORE_WITH_NEW_IDS -> cluster.restoreWithNewIds(backup);
      case BURST -> {}
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.members().stream().allMatch(EtcdMember::isServing));
  }

  @Override
  public String toString() {
    return mishap + " of " + victims + " for " + length.toMillis() + " ms";
  }
}
