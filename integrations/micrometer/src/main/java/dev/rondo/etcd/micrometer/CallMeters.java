package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the meters that are based on calls: timers for attempts and background calls, and
 * counters for retries, failures and unknown outcomes.
 */
final class CallMeters implements CallObserver {
  private record AttemptKind(Optional<Endpoint> endpoint, Optional<Code> failure) {}

  private final Connection connection;
  private final RegisteredMeters meters;
  private final Map<AttemptKind, Timer> attempts = new ConcurrentHashMap<>();

  // These counters have no per-call tags, so they can be registered up front with the value 0. An
  // alert can then see their first increase.
  private final Counter retries;
  private final Counter unknownOutcomes;

  CallMeters(Connection connection, RegisteredMeters meters) {
    this.connection = connection;
    this.meters = meters;
    this.retries = meters.counter("retries", "Attempts that followed a failed attempt");
    this.unknownOutcomes =
        meters.counter(
            "unknown.outcomes", "Application calls that failed, but may have been applied");
  }

  @Override
  public CallObservation onStart(CallStart call) {
    return new CallObservation() {
      @Override
      public void onAttempt(AttemptEnd attempt) {
        timerOf(attempt).record(attempt.duration());
        if (attempt.isRetry()) {
          retries.increment();
        }
      }

      @Override
      public void onEnd(CallEnd end) {
        if (call.isBackground()) {
          Tags tags =
              Tags.of(CallTags.OPERATION, call.operation(), CallTags.STATUS, CallTags.status(end));
          meters
              .timer(
                  "background.calls",
                  "Calls that the client makes by itself, or that are marked as background work",
                  tags)
              .record(end.duration());
          return;
        }
        end.code().ifPresent(code -> failures(call, code).increment());
        if (end.isOutcomeUnknown()) {
          unknownOutcomes.increment();
        }
      }
    };
  }

  private Counter failures(CallStart call, Code code) {
    return meters.counter(
        "failures",
        "Application calls that failed",
        CallTags.OPERATION,
        call.operation(),
        CallTags.STATUS,
        code.name(),
        "category",
        code.category().name());
  }

  private Timer timerOf(AttemptEnd attempt) {
    AttemptKind kind = new AttemptKind(attempt.endpoint(), attempt.failure());
    Timer timer = attempts.get(kind);
    return timer != null ? timer : addTimer(kind, attempt);
  }

  private synchronized Timer addTimer(AttemptKind kind, AttemptEnd attempt) {
    removeTimersOfFormerEndpoints();
    Tags tags =
        Tags.of("endpoint", CallTags.endpoint(attempt), CallTags.STATUS, CallTags.status(attempt));
    Timer timer = meters.timer("attempts", "The latency of call attempts on each endpoint", tags);
    attempts.put(kind, timer);
    return timer;
  }

  /**
   * Removes the timers of endpoints that the connection no longer has. Otherwise, timers would
   * accumulate if members keep being replaced under new addresses.
   */
  synchronized void removeTimersOfFormerEndpoints() {
    List<Endpoint> current = connection.endpoints().stream().map(EndpointStatus::endpoint).toList();
    attempts.forEach(
        (kind, timer) -> {
          if (kind.endpoint().isPresent() && !current.contains(kind.endpoint().get())) {
            attempts.remove(kind);
            // A MeterFilter may have mapped several endpoints to one timer, which is then still in
            // use.
            if (!attempts.containsValue(timer)) {
              meters.remove(timer);
            }
          }
        });
  }
}
