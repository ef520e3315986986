package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.internal.Ttls;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.wire.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Options for writing a key. By default, a put sets the value, detaches the key from any lease and
 * does not return the previous value.
 *
 * <pre>{@code
 * kv.put("members/a", "10.0.0.1", put -> put.lease(lease));
 * kv.put("codes/17", "4711", put -> put.ttl(Duration.ofMinutes(5)));
 * }</pre>
 */
public final class PutOptions {
  private final PutRequest.Builder request = PutRequest.newBuilder();
  private long ttlSeconds;

  private PutOptions() {}

  /**
   * The options that a lambda has set.
   *
   * @param request has no key and no value
   * @param ttlSeconds 0 for none
   */
  record ChosenPut(PutRequest request, long ttlSeconds) {
    List<String> describe() {
      List<String> set = new ArrayList<>();
      if (request.getLease() != 0) {
        set.add("lease=" + LeaseId.of(request.getLease()));
      }
      if (ttlSeconds != 0) {
        set.add("ttl=" + DurationText.of(Duration.ofSeconds(ttlSeconds)));
      }
      if (request.getPrevKv()) {
        set.add("prevKv");
      }
      if (request.getIgnoreValue()) {
        set.add("ignoreValue");
      }
      if (request.getIgnoreLease()) {
        set.add("ignoreLease");
      }
      return set;
    }
  }

  static ChosenPut chosen(Consumer<PutOptions> options) {
    PutOptions put = new PutOptions();
    requireNonNull(options, "options").accept(put);
    if (put.ttlSeconds != 0 && (put.request.getLease() != 0 || put.request.getIgnoreLease())) {
      throw new IllegalArgumentException(
          "ttl cannot be combined with lease or ignoreLease,"
              + " because ttl attaches the key to a new lease");
    }
    return put.chosen();
  }

  /** Rejects the options that only apply to a key that already exists. */
  void checkForPutIfAbsent() {
    if (request.getPrevKv()) {
      throw new IllegalArgumentException(
          "putIfAbsent does not accept prevKv, because a new key has no previous value."
              + " If the key exists, existing() in the result returns it");
    }
    if (request.getIgnoreValue()) {
      throw new IllegalArgumentException(
          "putIfAbsent does not accept ignoreValue, because a new key has no value to keep");
    }
    if (request.getIgnoreLease()) {
      throw new IllegalArgumentException(
          "putIfAbsent does not accept ignoreLease, because a new key has no lease to keep");
    }
  }

  private ChosenPut chosen() {
    return new ChosenPut(request.build(), ttlSeconds);
  }

  /**
   * Attaches the key to this lease. The key is deleted when the lease expires or is revoked. The
   * call fails with {@code LEASE_NOT_FOUND} if the lease does not exist.
   *
   * @param lease {@link LeaseId#NONE}, the default, detaches the key from any lease
   */
  public PutOptions lease(LeaseId lease) {
    request.setLease(requireNonNull(lease, "lease").value());
    return this;
  }

  /**
   * Lets the key expire after this time. The call grants a lease that nobody renews, and then
   * writes the key with it: two requests within the one timeout, which are never batched. The time
   * counts from the grant, and a new leader starts it anew.
   *
   * <p>If the grant fails, nothing is written. If the write is certainly not applied, the lease is
   * revoked in the background. After an unknown outcome it stays, so the key expires in time if it
   * was written. A write that arrives after the expiry fails with {@code LEASE_NOT_FOUND}.
   *
   * <p>When the same client writes the key again with this option, it revokes the former lease
   * within 10 seconds, unless that has other keys by then.
   *
   * <p>The puts of one transaction that have the same time share a lease, which is revoked if none
   * of them runs. {@code putAll} refuses this option. It cannot be combined with {@link #lease} or
   * {@link #ignoreLease()}.
   *
   * @param ttl at least one second; rounded up to whole seconds, and the server may choose more
   */
  public PutOptions ttl(Duration ttl) {
    ttlSeconds = Ttls.seconds(ttl);
    return this;
  }

  /** Requests the previous key and value: {@link PutResult#previous}. */
  public PutOptions prevKv() {
    return prevKv(true);
  }

  /** Sets or unsets {@link #prevKv()}. */
  public PutOptions prevKv(boolean isSet) {
    request.setPrevKv(isSet);
    return this;
  }

  /**
   * Keeps the current value of the key, for example to attach the key to another lease. The value
   * passed to the call must be empty. The call fails with {@code KEY_NOT_FOUND} if the key does not
   * exist.
   */
  public PutOptions ignoreValue() {
    return ignoreValue(true);
  }

  /** Sets or unsets {@link #ignoreValue()}. */
  public PutOptions ignoreValue(boolean isSet) {
    request.setIgnoreValue(isSet);
    return this;
  }

  /**
   * Keeps the current lease of the key, so no other one may be given. The call fails with {@code
   * KEY_NOT_FOUND} if the key does not exist.
   */
  public PutOptions ignoreLease() {
    return ignoreLease(true);
  }

  /** Sets or unsets {@link #ignoreLease()}. */
  public PutOptions ignoreLease(boolean isSet) {
    request.setIgnoreLease(isSet);
    return this;
  }

  /** Returns the options that are set. */
  @Override
  public String toString() {
    return "PutOptions" + chosen().describe();
  }
}
