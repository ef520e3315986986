package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Ttls;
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
 *
 * <p>Set the options in the lambda that you pass to {@code put}. This object is not thread-safe,
 * and must not be used after the lambda has returned.
 */
public final class PutOptions {
  private final PutRequest.Builder request = PutRequest.newBuilder();
  private long ttlSeconds;

  private PutOptions() {}

  /**
   * An immutable copy of the options that the application's lambda has set.
   *
   * @param request a request that has the options, but no key or value yet
   * @param ttlSeconds the TTL; 0 if none was set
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
   * Makes the key expire after the given time to live (TTL). The call grants a new lease that
   * nobody renews, and then writes the key with that lease. These two requests share the call's
   * timeout. The client never combines these requests with other calls into one transaction, even
   * if the call setting {@code batching} is on. The TTL counts from the grant. The key may live
   * longer than its TTL, because a newly elected etcd leader restarts the TTL of every lease.
   *
   * <p>If the grant fails, nothing is written. If the write fails and has certainly not been
   * applied, the client revokes the lease in the background. If the write's outcome is unknown, the
   * client leaves the lease alone, so that the key, if it was written, expires after its TTL. A
   * write that reaches etcd after the lease has expired fails with {@code LEASE_NOT_FOUND}.
   *
   * <p>If you write the key with this option again through the same {@code Connection}, the lease
   * from the earlier write is no longer needed. The client revokes that lease at most about 10
   * seconds later, unless other keys are attached to it by then. This cleanup never affects a lease
   * that you have granted yourself.
   *
   * <p>In a transaction, all puts with the same TTL share one lease. The client revokes that lease
   * if none of those puts is executed.
   *
   * <p>This option cannot be combined with {@link #lease} or {@link #ignoreLease()}, and {@code
   * putAll} rejects it.
   *
   * @param ttl at least one second. It is rounded up to whole seconds, and etcd may grant a longer
   *     TTL.
   */
  public PutOptions ttl(Duration ttl) {
    ttlSeconds = Ttls.seconds(ttl);
    return this;
  }

  /** Makes the call return the key's previous value in {@link PutResult#previous}. */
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
   * Keeps the key attached to its current lease. This option cannot be combined with {@link #lease}
   * or {@link #ttl}. The call fails with {@code KEY_NOT_FOUND} if the key does not exist.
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
