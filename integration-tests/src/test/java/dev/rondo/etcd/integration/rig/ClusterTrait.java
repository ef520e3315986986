package dev.rondo.etcd.integration.rig;

/** How a cluster of the {@link FaultRig} differs from three plain members. */
public enum ClusterTrait {
  /** Clients reach each member through a proxy. */
  PROXIED,
  /** As {@link #PROXIED}, and the links between the members can fail too. */
  PARTITIONABLE,
  /** Clients connect with TLS. */
  TLS,
  /** The election timeout is 400 ms. */
  QUICK_ELECTIONS,
  /** A fourth member is a learner, and the election timeout is 3 s. Only for etcd itself. */
  LEARNER
}
