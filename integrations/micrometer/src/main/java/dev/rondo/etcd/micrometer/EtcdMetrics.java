package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Registers the meters of one connection, whose names begin with {@code etcd.client}: members,
 * endpoints and their latency, retries, unknown outcomes, background calls, leases, watches and
 * caches. The timer of the application's calls comes from {@link EtcdObservations}.
 *
 * <p>Reading a meter makes no call, and no tag contains a key or a value. Safe for use by many
 * threads.
 */
public final class EtcdMetrics implements MeterBinder, AutoCloseable {
  private static final List<String> ENDING_KINDS =
      List.of("watch", "cache", "lease", "lock", "campaign");

  private final Connection connection;
  private final Tags tags;

  // guarded by this
  private final Map<MeterRegistry, RegisteredMeters> registries = new HashMap<>();
  private final List<Subscription> subscriptions = new ArrayList<>();

  /** Creates the meters of {@code connection}, which stays the caller's to close. */
  public EtcdMetrics(Connection connection) {
    this(connection, Tags.empty());
  }

  /** Creates meters with {@code tags}. Connections that share a registry need different values. */
  public EtcdMetrics(Connection connection, Iterable<Tag> tags) {
    this.connection = Objects.requireNonNull(connection, "connection");
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, and counts from now on. Binding to a registry again has no effect. */
  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    RegisteredMeters meters = new RegisteredMeters(registry, tags);
    if (registries.putIfAbsent(registry, meters) != null) {
      return;
    }
    new StateGauges(meters).register(connection);
    var calls = new CallMeters(connection, meters);
    subscriptions.add(connection.addObserver(calls));
    var members = new MemberGauges(connection, meters);
    members.update();
    subscriptions.add(
        connection.onMembersChange(
            changed -> {
              members.update();
              calls.removeTimersOfFormerEndpoints();
            }));
    countEvents(meters);
  }

  private synchronized void countEvents(RegisteredMeters meters) {
    Counter undecodable = meters.counter("undecodable", "Values that a codec could not decode");
    Counter pauses =
        meters.counter("pauses", "Times that this process was frozen for several seconds");
    Counter disconnects =
        meters.counter("disconnects", "Times that an endpoint was disconnected or unreachable");
    ENDING_KINDS.forEach(kind -> unhandledEnds(meters, kind)); // so that the first end is a rise
    subscriptions.add(
        connection.addListener(
            event -> {
              if (event instanceof ConnectionEvent.Disconnected) {
                disconnects.increment();
              } else if (event instanceof ConnectionEvent.UnhandledEnd end) {
                unhandledEnds(meters, end.kind()).increment();
              } else if (event instanceof ConnectionEvent.UndecodableValue) {
                undecodable.increment();
              } else if (event instanceof ConnectionEvent.ProcessPaused) {
                pauses.increment();
              }
            }));
  }

  private static Counter unhandledEnds(RegisteredMeters meters, String kind) {
    return meters.counter(
        "unhandled.ends",
        "Watches, caches, leases, locks and campaigns that ended by themselves and had no handler",
        "kind",
        kind);
  }

  /** Removes the meters from all registries. Until then, they keep the connection in memory. */
  @Override
  public synchronized void close() {
    subscriptions.forEach(Subscription::close);
    subscriptions.clear();
    registries.values().forEach(RegisteredMeters::close);
    registries.clear();
  }

  @Override
  public String toString() {
    return "EtcdMetrics[tags=" + tags + "]";
  }
}
