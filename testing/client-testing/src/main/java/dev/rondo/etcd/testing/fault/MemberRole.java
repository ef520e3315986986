package dev.rondo.etcd.testing.fault;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;

/** Which member has a {@link Fault}. */
public enum MemberRole {
  FOLLOWER("a follower"),
  LEADER("the leader");

  private final String title;

  MemberRole(String title) {
    this.title = title;
  }

  /** Waits until the cluster has a leader, and returns a member that has this role. */
  public EtcdMember in(EtcdCluster cluster) {
    EtcdMember leader = cluster.awaitLeader();
    return this == LEADER ? leader : cluster.followers().get(0);
  }

  @Override
  public String toString() {
    return title;
  }
}
