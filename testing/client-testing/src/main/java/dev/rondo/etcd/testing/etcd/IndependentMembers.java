package dev.rondo.etcd.testing.etcd;

import java.util.function.Function;

/** Runs members that share no resources except the network. */
record IndependentMembers(Function<MemberConfig, EtcdRunner> runners) implements ClusterRunner {
  @Override
  public EtcdRunner member(MemberConfig plan) {
    return runners.apply(plan);
  }

  @Override
  public boolean breaksLinks() {
    return false;
  }

  @Override
  public PeerLink link(EtcdRunner from, EtcdRunner to) {
    throw new IllegalStateException("start the cluster with partitionable() first");
  }

  @Override
  public void close() {}
}
