package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.KeyRange;

/**
 * The settings that apply to all writes over a connection. {@code ConnectionBuilder} describes each
 * setting.
 */
public record WriteSettings(KeyRange slots, int maxTxnOps) {
  /**
   * The default settings. {@code maxTxnOps} is etcd's default for {@code --max-txn-ops}, because
   * etcd does not report the value that it actually uses.
   */
  public static final WriteSettings DEFAULT =
      new WriteSettings(KeyRange.prefix("_rondo/slots/"), 128);
}
