package dev.rondo.etcd.simulation.network;

/** How a client addresses the members. */
public enum Addressing {
  /** An endpoint for each member. */
  ENDPOINTS,
  /** One name with an address for each member, as a headless service has. */
  NAME,
  /** One address, at which each connection goes to some member, as at a cluster IP. */
  CONNECTIONS,
  /** One address, at which each call goes to some member that is not dead, as at nginx. */
  REQUESTS
}
