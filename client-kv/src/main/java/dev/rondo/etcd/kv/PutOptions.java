package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.wire.PutRequest;
import java.util.function.Consumer;

/**
 * Options for writing a key. By default, a put sets the value, detaches the key from any lease and
 * does not return the previous value.
 *
 * <pre>{@code
 * kv.put("members/a", "10.0.0.1", put -> put.lease(lease));
 * }</pre>
 */
public final class PutOptions {
  private final PutRequest.Builder request = PutRequest.newBuilder();

  private PutOptions() {}

  /** Returns a request with these options, but without a key and value. */
  static PutRequest request(Consumer<PutOptions> options) {
    PutOptions chosen = new PutOptions();
    options.accept(chosen);
    return chosen.request.build();
  }

  /**
   * Attaches the key to this lease. The key is deleted when the lease expires or is revoked. The
   * call fails with {@code LEASE_NOT_FOUND} if the lease does not exist.
   *
   * @param lease {@link LeaseId#NONE}, the default, detaches the key from any lease
   */
  public PutOptions lease(LeaseId lease) {
    request.setLease(lease.value());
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
}
