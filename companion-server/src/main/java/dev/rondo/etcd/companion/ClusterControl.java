package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import dev.rondo.etcd.companion.console.ControlledCluster;
import dev.rondo.etcd.companion.console.MemberAction;
import dev.rondo.etcd.companion.console.MemberSnapshot;
import java.time.Duration;
import java.util.List;

/** A {@link CompanionCluster} as the console sees it. */
record ClusterControl(CompanionCluster cluster) implements ControlledCluster {
  @Override
  public List<MemberSnapshot> members() {
    var leader = cluster.currentLeader().orElse(null);
    return cluster.members().stream().map(member -> member.snapshot(member == leader)).toList();
  }

  @Override
  public List<ClusterEvent> events() {
    return cluster.events();
  }

  @Override
  public void forgetTokens() {
    cluster.forgetTokens();
  }

  @Override
  public CallRecording recordCalls() {
    return cluster.recordCalls();
  }

  @Override
  public void apply(int number, MemberAction action, Duration delay) {
    var member = cluster.member(number);
    switch (action) {
      case KILL -> member.kill();
      case RESTART -> member.restart();
      case PAUSE -> member.pause();
      case RESUME -> member.resume();
      case ISOLATE -> member.isolate();
      case DELAY -> member.delay(delay);
      case SLOW -> member.slowDown(delay);
      case HEAL -> member.heal();
      case LEAD -> cluster.moveLeader(number);
    }
  }
}
