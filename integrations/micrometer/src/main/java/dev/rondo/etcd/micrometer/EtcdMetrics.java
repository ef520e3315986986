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
 * A Micrometer {@link MeterBinder} for one etcd connection. Thread-safe.
 *
 * <pre>{@code
 * EtcdMetrics metrics = new EtcdMetrics(etcd.connection());
 * metrics.bindTo(meterRegistry);
 * }</pre>
 *
 * <p>The meters cover members, endpoints and their latency, retries, writes with an unknown
 * outcome, background calls, leases, watches and caches. Their names begin with {@code
 * etcd.client}. The timer for the application's own calls comes from {@link EtcdObservations}
 * instead.
 *
 * <p>Reading a meter never sends a request to etcd, and tags never contain keys or values.
 */
public final class EtcdMetrics implements MeterBinder, AutoCloseable {
  private static final List<String> ENDING_KINDS =
      List.of("watch", "cache", "lease", "lock", "campaign");

  private final Connection connection;
  private final Tags tags;

  // guarded by this
  private final Map<MeterRegistry, RegisteredMeters> registries = new HashMap<>();
  private final List<Subscription> subscriptions = new ArrayList<>();

  /** Creates a binder for {@code connection}. You remain responsible for closing the connection. */
  public EtcdMetrics(Connection connection) {
    this(connection, Tags.empty());
  }

  /**
   * Creates a binder that adds {@code tags} to all meters. If several connections share a registry,
   * give each of them different tag values.
   */
  public EtcdMetrics(Connection connection, Iterable<Tag> tags) {
    this.connection = Objects.requireNonNull(connection, "connection");
    this.tags = Tags.of(tags);
  }

  /**
   * Registers the meters, whose counters and timers record events from now on. A second call with
   * the same registry has no effect.
   */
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
    // Register these counters with the value 0, so that their first increase is visible.
    ENDING_KINDS.forEach(kind -> unhandledEnds(meters, kind));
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

  /**
   * Removes the meters from all registries. Until you call this method, the meters prevent the
   * connection from being garbage collected.
   */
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
