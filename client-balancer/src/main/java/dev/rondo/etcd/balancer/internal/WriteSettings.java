package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.KeyRange;

/** What all writes over a connection go by. {@code ConnectionBuilder} describes each setting. */
public record WriteSettings(KeyRange slots, int maxTxnOps) {
  /** The limit is the default of etcd, which does not report its own. */
  public static final WriteSettings DEFAULT =
      new WriteSettings(KeyRange.prefix("_rondo/slots/"), 128);
}
