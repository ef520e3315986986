package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;
import java.util.List;

/**
 * The remaining time of a lease.
 *
 * @param header the header of the response
 * @param id the lease
 * @param remaining the remaining time when the server responded, rounded down to whole seconds;
 *     zero if the lease has expired and is about to be deleted
 * @param granted the time to live after each renewal
 * @param keys the keys of the lease in the client's namespace, if they were requested
 */
public record LeaseTimeToLive(
    ResponseHeader header, LeaseId id, Duration remaining, Duration granted, List<Bytes> keys) {
  /** Copies the keys. */
  public LeaseTimeToLive {
    keys = List.copyOf(keys);
  }

  /** Returns all components, with the keys as text. */
  @Override
  public String toString() {
    return "LeaseTimeToLive[header=%s, id=%s, remaining=%s, granted=%s, keys=%s]"
        .formatted(
            header,
            id,
            DurationText.of(remaining),
            DurationText.of(granted),
            keys.stream().map(KeyText::of).toList());
  }
}
