package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.wire.CompactionRequest;
import java.util.function.Consumer;

/**
 * Options for {@link KvClient#compact}. Set them in the lambda that you pass to that method, and do
 * not use this object after the lambda has returned.
 */
public final class CompactOptions {
  private final CompactionRequest.Builder request = CompactionRequest.newBuilder();

  private CompactOptions() {}

  /** Returns a request with these options, but without a revision. */
  static CompactionRequest request(Consumer<CompactOptions> options) {
    CompactOptions chosen = new CompactOptions();
    requireNonNull(options, "options").accept(chosen);
    return chosen.request.build();
  }

  /**
   * Makes the call wait until the member that receives the request has removed the old revisions
   * from its disk. This can take a long time, so the call may need a longer timeout.
   */
  public CompactOptions physical() {
    return physical(true);
  }

  /** Sets or unsets {@link #physical()}. */
  public CompactOptions physical(boolean isSet) {
    request.setPhysical(isSet);
    return this;
  }

  /** Returns the options that are set. */
  @Override
  public String toString() {
    return request.getPhysical() ? "CompactOptions[physical]" : "CompactOptions[]";
  }
}
