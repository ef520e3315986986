package dev.rondo.etcd.testing.etcd;

/** Runs the members of one cluster. */
public interface ClusterRunner extends AutoCloseable {
  /** Prepares a member, which does not run before it is started. */
  EtcdRunner member(MemberConfig plan);

  /**
   * Returns whether {@link #link} can make links between members fail without a network namespace
   * for each member.
   */
  boolean breaksLinks();

  /**
   * Returns the link from one member to another.
   *
   * @throws IllegalStateException unless {@link #breaksLinks}
   */
  PeerLink link(EtcdRunner from, EtcdRunner to);

  /** Releases the shared resources of the members, after these were closed. */
  @Override
  void close();
}
