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
 * What ends the calls of a client, besides a response.
 *
 * @param settings those of its calls, with their timeout
 * @param leaderWait how long a call waits while all connected members see no leader; null for as
 *     long as its timeout
 * @param firstRenewal how long {@code keepAlive} waits for its first response
 */
public record CallLimits(
    CallSettings settings, @Nullable Duration leaderWait, Duration firstRenewal) {
  /** Returns limits that add nothing to the settings of a connection. */
  public static CallLimits of(CallSettings settings) {
    return new CallLimits(settings, null, settings.timeout());
  }

  /** Returns limits that end no call earlier than jetcd does. */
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
