package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.internal.KeyText;
import java.time.Duration;
import java.util.List;

/**
 * The remaining TTL of a lease according to etcd, as returned by {@link LeaseClient#timeToLive}.
 *
 * @param header the response header
 * @param id the lease ID
 * @param remaining the remaining time when the server responded, rounded down to whole seconds. It
 *     is zero if less than a second is left, or if the lease has expired and is about to be deleted
 * @param granted the full TTL, to which each renewal resets the remaining time
 * @param keys the attached keys that are in the client's namespace; empty unless the result comes
 *     from {@link LeaseClient#timeToLiveWithKeys}
 */
public record LeaseTimeToLive(
    ResponseHeader header, LeaseId id, Duration remaining, Duration granted, List<Bytes> keys) {
  /** Creates a result with an immutable copy of {@code keys}. */
  public LeaseTimeToLive {
    keys = List.copyOf(keys);
  }

  /** Returns a description of all components, with the keys shown as text. */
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
