package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.lease.BoundKey;
import dev.rondo.etcd.lease.LeaseStatus;
import dev.rondo.etcd.lease.SelfHealingLease;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One membership in a {@link Group}, as returned by {@link Group#join}. Close it to leave the
 * group. Thread-safe.
 */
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

  /**
   * Replaces the value that other processes see for this member. If the update fails, the member
   * keeps its old value.
   */
  public void update(String value) {
    Objects.requireNonNull(value, "value");
    lease.bind(key, Bytes.utf8(value));
  }

  /**
   * Returns whether this member is currently listed in the group, as far as this process knows.
   * Returns false while the client is registering the member again, and while another member has
   * taken over its name.
   */
  public boolean isRegistered() {
    return lease.isAlive()
        && lease.keys().stream().anyMatch(own -> own.state() == BoundKey.State.BOUND);
  }

  /**
   * Calls {@code listener} after each future change in the state of this member's key, for example
   * when another member takes over the name. The listener runs on the connection's executor.
   */
  public Subscription onKeyStateChange(Consumer<BoundKey> listener) {
    Objects.requireNonNull(listener, "listener");
    return lease.onKeyStateChange(listener);
  }

  /** Returns the status of the lease that keeps the member registered. */
  public LeaseStatus status() {
    return lease.status();
  }

  /**
   * Leaves the group by revoking the member's lease. See {@link
   * dev.rondo.etcd.lease.LeaseHandle#close()} for how long this method waits.
   */
  @Override
  public void close() {
    lease.close();
  }

  @Override
  public String toString() {
    return "GroupMember[key=" + KeyRange.key(key) + ", isRegistered=" + isRegistered() + "]";
  }
}
