package dev.rondo.etcd.jetcd.settings;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The time limits for the calls of one jetcd client.
 *
 * @param settings the call settings, including the timeout
 * @param leaderWait how long a call waits while none of the connected members has a leader, or null
 *     if only the timeout limits that wait
 * @param firstRenewal how long {@code keepAlive} waits for its first response
 */
public record CallLimits(
    CallSettings settings, @Nullable Duration leaderWait, Duration firstRenewal) {
  /** Returns limits that consist only of an existing connection's call settings. */
  public static CallLimits of(CallSettings settings) {
    return new CallLimits(settings, null, settings.timeout());
  }

  /**
   * Returns limits for a jetcd builder, chosen so that no call fails earlier than it would with
   * jetcd.
   */
  public static CallLimits of(ClientBuilder builder) {
    Duration firstRenewal =
        Collections.max(
            List.of(
                CallSettings.DEFAULT.timeout(),
                Objects.requireNonNullElse(builder.keepaliveTimeout(), Duration.ZERO)));
    return new CallLimits(
        CallSettings.DEFAULT.with(
            call -> {
              BuilderSettings.calls(builder, call);
              call.timeout(BridgeProperties.timeout()).dropIn(true);
            }),
        RetrySettings.of(builder).leaderWait(),
        JetcdCalls.validTimeout(firstRenewal));
  }
}
