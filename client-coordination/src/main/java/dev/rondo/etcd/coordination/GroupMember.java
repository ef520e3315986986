package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.lease.BoundKey;
import dev.rondo.etcd.lease.LeaseStatus;
import dev.rondo.etcd.lease.SelfHealingLease;
import java.util.Objects;
import java.util.function.Consumer;

/** The registration of a member of a {@link Group}, until it is closed. */
public final class GroupMember implements AutoCloseable {
  private final SelfHealingLease lease;
  private final Bytes key;

  private GroupMember(SelfHealingLease lease, Bytes key) {
    this.lease = lease;
    this.key = key;
  }

  static GroupMember register(SelfHealingLease lease, Bytes key, String value) {
    GroupMember member = new GroupMember(lease, key);
    try {
      member.update(value);
      return member;
    } catch (RuntimeException e) {
      lease.close();
      throw e;
    }
  }

  /** Replaces the value that other members see. If that fails, the member keeps its old value. */
  public void update(String value) {
    Objects.requireNonNull(value, "value");
    lease.bind(key, Bytes.utf8(value));
  }

  /**
   * Returns whether others see this member, as far as this process knows. They do not while it is
   * being registered again, or while another member has taken its name.
   */
  public boolean isRegistered() {
    return lease.isAlive()
        && lease.keys().stream().anyMatch(own -> own.state() == BoundKey.State.BOUND);
  }

  /**
   * Calls {@code listener} after each change of the state of this member's key from now on, on the
   * connection's executor.
   */
  public Subscription onKeyStateChange(Consumer<BoundKey> listener) {
    Objects.requireNonNull(listener, "listener");
    return lease.onKeyStateChange(listener);
  }

  /** Returns the status of the lease that keeps the member registered. */
  public LeaseStatus status() {
    return lease.status();
  }

  /** Leaves the group, as {@link dev.rondo.etcd.lease.LeaseHandle#close()} describes. */
  @Override
  public void close() {
    lease.close();
  }

  @Override
  public String toString() {
    return "GroupMember[key=" + KeyRange.key(key) + ", isRegistered=" + isRegistered() + "]";
  }

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onKeyStateChange}, which does the same and returns a subscription
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be another dependency
  public void onKeyChange(Consumer<BoundKey> listener) {
    onKeyStateChange(listener);
  }
}
