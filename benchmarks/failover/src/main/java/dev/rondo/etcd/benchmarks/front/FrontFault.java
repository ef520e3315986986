package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;

/** The faults of the members behind the fronts. */
enum FrontFault {
  FOLLOWER_KILLED("a follower is killed"),
  FOLLOWER_FROZEN("a follower is frozen"),
  FOLLOWER_ISOLATED("a follower is isolated"),
  LEADER_KILLED("the leader is killed"),
  LEADER_FROZEN("the leader is frozen"),
  LEADER_ISOLATED("the leader is isolated"),
  ROLLING_RESTART("rolling restart"),
  SECOND_FAULT("a follower is frozen, then the other isolated");

  /** Passes the time for which a member is faulty. */
  @FunctionalInterface
  interface Meanwhile {
    void pass(Duration time) throws IOException, InterruptedException;
  }

  private final String title;

  FrontFault(String title) {
    this.title = title;
  }

  boolean needsPartitions() {
    return this == FOLLOWER_ISOLATED || this == LEADER_ISOLATED || this == SECOND_FAULT;
  }

  /** Runs the fault, and returns once all members serve again. */
  void inflict(FrontedCluster fronted, Duration length, Meanwhile meanwhile)
      throws IOException, InterruptedException {
    EtcdCluster cluster = fronted.cluster();
    EtcdMember leader = cluster.awaitLeader();
    EtcdMember follower = cluster.followers().get(0);
    switch (this) {
      case FOLLOWER_KILLED -> restart(fronted, follower, follower::kill, length, meanwhile);
      case FOLLOWER_FROZEN -> freeze(follower, length, meanwhile);
      case FOLLOWER_ISOLATED -> isolate(follower, length, meanwhile);
      case LEADER_KILLED -> restart(fronted, leader, leader::kill, length, meanwhile);
      case LEADER_FROZEN -> freeze(leader, length, meanwhile);
      case LEADER_ISOLATED -> isolate(leader, length, meanwhile);
      case ROLLING_RESTART -> {
        for (EtcdMember member : cluster.members()) {
          restart(fronted, member, member::stop, length.dividedBy(4), meanwhile);
          Thread.sleep(length.dividedBy(4).toMillis());
        }
      }
      case SECOND_FAULT -> {
        freeze(follower, length.dividedBy(2), meanwhile);
        Thread.sleep(length.dividedBy(2).toMillis());
        isolate(
            cluster.followers().stream()
                .filter(other -> other != follower)
                .findFirst()
                .orElseThrow(),
            length,
            meanwhile);
      }
    }
  }

  private static void restart(
      FrontedCluster fronted, EtcdMember member, Runnable end, Duration length, Meanwhile meanwhile)
      throws IOException, InterruptedException {
    end.run();
    fronted.addressOf(member).ifPresent(TcpProxy::refuse); // as the member's own address does
    meanwhile.pass(length);
    member.restart();
    fronted.addressOf(member).ifPresent(TcpProxy::accept);
    member.awaitApplied();
  }

  private static void freeze(EtcdMember member, Duration length, Meanwhile meanwhile)
      throws IOException, InterruptedException {
    member.pause();
    meanwhile.pass(length);
    member.resume();
    member.awaitApplied();
  }

  private static void isolate(EtcdMember member, Duration length, Meanwhile meanwhile)
      throws IOException, InterruptedException {
    member.isolate();
    meanwhile.pass(length);
    member.heal();
    member.awaitApplied();
  }

  @Override
  public String toString() {
    return title;
  }
}
