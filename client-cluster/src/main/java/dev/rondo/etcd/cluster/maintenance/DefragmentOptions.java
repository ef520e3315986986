package dev.rondo.etcd.cluster.maintenance;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.DurationText;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The options of {@link MaintenanceClient#defragmentCluster(Consumer)}. Use this object only inside
 * the lambda that receives it.
 */
public final class DefragmentOptions {
  long minFreeBytes;
  Duration memberTimeout = Duration.ofMinutes(10);
  Consumer<? super DefragmentEvent> listener = event -> {};

  DefragmentOptions() {}

  /**
   * Skips each member whose database file has less free space than this. The free space is {@link
   * MemberStatus#dbSize} minus {@link MemberStatus#dbSizeInUse}.
   *
   * @param bytes not negative; 0 by default, which skips no member
   */
  public DefragmentOptions minFreeBytes(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("minFreeBytes must not be negative, but was " + bytes);
    }
    minFreeBytes = bytes;
    return this;
  }

  /**
   * Sets how long each member may take to defragment and to serve again.
   *
   * @param timeout a valid {@linkplain CallSettings.Builder#timeout call timeout}; 10 minutes by
   *     default
   */
  public DefragmentOptions memberTimeout(Duration timeout) {
    memberTimeout = CallSettings.DEFAULT.with(call -> call.timeout(timeout)).timeout();
    return this;
  }

  /**
   * Sets a listener for progress events. It is called on one of the connection's own threads, and
   * the next step waits until it has returned. If it throws, no further step is taken, and the call
   * fails with that exception.
   */
  public DefragmentOptions listener(Consumer<? super DefragmentEvent> listener) {
    this.listener = requireNonNull(listener, "listener");
    return this;
  }

  @Override
  public String toString() {
    return "DefragmentOptions[minFreeBytes=%s, memberTimeout=%s]"
        .formatted(minFreeBytes, DurationText.of(memberTimeout));
  }
}
