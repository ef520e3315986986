package dev.rondo.etcd.seeds.progress;

/** What an application waits for. */
public enum Promise {
  /** The result of a linearizable read. */
  READ,
  /** The end of a write. */
  WRITE,
  /** A change at a watch, from its commit on. */
  EVENT,
  /** The renewal of a lease, from when it is due. */
  RENEWAL,
  /** The end of a login. */
  LOGIN,
  /** The disconnect of a silent member, from its first bad verdict on. */
  DISCONNECT
}
