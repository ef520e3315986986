package dev.rondo.etcd.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Registers meters with the common name prefix and tags, and tracks them so that they can be
 * removed later.
 */
final class RegisteredMeters {
  private static final String PREFIX = "etcd.client.";

  private final MeterRegistry registry;
  private final Tags tags;
  private final Set<Meter> meters = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  RegisteredMeters(MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags;
  }

  Instant now() {
    return Instant.ofEpochMilli(registry.config().clock().wallTime());
  }

  Counter counter(String name, String description, String... more) {
    return add(
        Counter.builder(PREFIX + name)
            .description(description)
            .tags(tags.and(more))
            .register(registry));
  }

  Timer timer(String name, String description, Tags more) {
    return add(
        Timer.builder(PREFIX + name)
            .description(description)
            .tags(tags.and(more))
            .register(registry));
  }

  Gauge gauge(String name, String description, Supplier<Number> value, String... more) {
    return add(
        Gauge.builder(PREFIX + name, value)
            .description(description)
            .tags(tags.and(more))
            .register(registry));
  }

  /** Registers a gauge for a duration. Its value is NaN while {@code time} returns empty. */
  void timeGauge(String name, String description, Supplier<Optional<Duration>> time) {
    Supplier<Number> millis =
        () -> time.get().map(known -> (double) known.toMillis()).orElse(Double.NaN);
    add(
        TimeGauge.builder(PREFIX + name, millis, TimeUnit.MILLISECONDS)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  private <M extends Meter> M add(M meter) {
    meters.add(meter);
    if (isClosed) { // A call that was still in flight has registered this meter after close().
      remove(meter);
    }
    return meter;
  }

  void remove(Meter meter) {
    meters.remove(meter);
    registry.remove(meter);
  }

  void close() {
    isClosed = true;
    meters.forEach(this::remove);
  }
}
