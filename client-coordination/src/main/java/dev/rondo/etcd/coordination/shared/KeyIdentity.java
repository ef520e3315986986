package dev.rondo.etcd.coordination.shared;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;

/**
 * Tells a contender's key apart from a later key with the same name. The lease counts too, because
 * other contenders do not wait for a key that was overwritten without its lease.
 */
public record KeyIdentity(Revision created, LeaseId lease) {
  public static KeyIdentity of(KeyValue stored) {
    return new KeyIdentity(stored.createRevision(), stored.lease());
  }

  /** Returns whether {@code stored} is still the key that the contender created. */
  public boolean matches(KeyValue stored) {
    return equals(of(stored));
  }
}
