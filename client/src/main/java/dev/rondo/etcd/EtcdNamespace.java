package dev.rondo.etcd;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;

/**
 * The clients of an {@link Etcd} that access keys, restricted to the keys with one prefix. Safe for
 * use by many threads.
 *
 * <pre>{@code
 * EtcdNamespace tenant = etcd.namespace("tenant-7/");
 * tenant.kv().put("orders/17", "paid"); // tenant-7/orders/17
 * }</pre>
 *
 * <p>It need not be closed and works until the {@code Etcd} is closed. Leases and compaction are
 * not restricted to the prefix but affect the whole cluster: see {@link
 * LeaseClient#namespace(Bytes)} and {@link KvClient#namespace(Bytes)}.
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

  /** Returns the client that reads and writes keys. */
  public KvClient kv() {
    return kv;
  }

  /** Returns the client that grants and renews leases. */
  public LeaseClient leases() {
    return leases;
  }

  /** Returns the client for locks, elections, groups and counters. */
  public CoordinationClient coordination() {
    return coordination;
  }

  /**
   * Returns the nested namespace with the additional {@code prefix}, encoded in UTF-8. End the
   * prefix with a separator, such as {@code /}: the namespace {@code tenant-7} also reads and
   * deletes the keys of {@code tenant-70}.
   */
  public EtcdNamespace namespace(String prefix) {
    return namespace(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /**
   * Returns the nested namespace with the additional {@code prefix}.
   *
   * @param prefix at least one byte; no separator is added, so the prefix should end with one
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
