package dev.rondo.etcd;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;

/**
 * A view of an {@link Etcd} whose clients see only the keys under one prefix. These clients add the
 * prefix to each key that you pass, and remove it from each key that they return. Get an instance
 * from {@link Etcd#namespace(String)}. Immutable and thread-safe.
 *
 * <pre>{@code
 * EtcdNamespace tenant = etcd.namespace("tenant-7/");
 * tenant.kv().put("orders/17", "paid"); // tenant-7/orders/17
 * }</pre>
 *
 * <p>You do not close a namespace; it works until you close the {@code Etcd}.
 *
 * <p>A namespace does not isolate leases or compaction, which always apply to the whole cluster.
 * See {@link LeaseClient#namespace(Bytes)} and {@link KvClient#namespace(Bytes)}.
 */
public final class EtcdNamespace {
  private final KvClient kv;
  private final LeaseClient leases;
  private final CoordinationClient coordination;

  EtcdNamespace(KvClient kv, LeaseClient leases, CoordinationClient coordination) {
    this.kv = kv;
    this.leases = leases;
    this.coordination = coordination;
  }

  /** Returns the key-value client, which reads, writes and watches the keys in this namespace. */
  public KvClient kv() {
    return kv;
  }

  /**
   * Returns the lease client for this namespace. The leases themselves belong to the whole cluster;
   * see {@link LeaseClient#namespace(Bytes)}.
   */
  public LeaseClient leases() {
    return leases;
  }

  /**
   * Returns the coordination client, which keeps the keys of its distributed locks, leader
   * elections, groups and counters in this namespace.
   */
  public CoordinationClient coordination() {
    return coordination;
  }

  /**
   * Returns a nested namespace, whose prefix is this namespace's prefix followed by {@code prefix}.
   *
   * @param prefix the text to append, which is encoded in UTF-8
   * @throws IllegalArgumentException if the prefix is empty, or ends with a letter or a digit. End
   *     it with a separator such as {@code /}.
   */
  public EtcdNamespace namespace(String prefix) {
    return new EtcdNamespace(
        kv.namespace(prefix), leases.namespace(prefix), coordination.namespace(prefix));
  }

  /**
   * Returns a nested namespace, whose prefix is this namespace's prefix followed by {@code prefix}.
   *
   * @param prefix the bytes to append, which must not be empty, but need no separator; see {@link
   *     KvClient#namespace(Bytes)}
   */
  public EtcdNamespace namespace(Bytes prefix) {
    return new EtcdNamespace(
        kv.namespace(prefix), leases.namespace(prefix), coordination.namespace(prefix));
  }

  @Override
  public String toString() {
    return "EtcdNamespace[" + kv + "]";
  }
}
