package dev.rondo.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time what the meters show during faults. */
class EtcdMetricsTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final Etcd etcd = cluster.newProcess().connect(Etcd.builder());
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final EtcdMetrics metrics =
      new EtcdMetrics(etcd.connection(), Tags.of("cluster", "main"));

  @BeforeEach
  void bind() {
    metrics.bindTo(registry);
    cluster.advance(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    etcd.close();
    cluster.close();
  }

  /** Returns the value of a gauge or counter, or the count of a timer. */
  private double value(String name, String... tags) {
    return registry
        .get("etcd.client." + name)
        .tag("cluster", "main")
        .tags(tags)
        .meter()
        .measure()
        .iterator()
        .next()
        .getValue();
  }

  @Test
  void countsAKilledMemberAsADisconnectedEndpoint() {
    assertThat(value("endpoints", "state", "CONNECTED")).isEqualTo(3);

    cluster.followers().get(0).kill();
    cluster.advance(Duration.ofSeconds(5));

    assertThat(value("endpoints", "state", "CONNECTED")).isEqualTo(2);
    assertThat(value("disconnects")).isEqualTo(1);
    String address =
        cluster.members().stream()
            .filter(SimulatedMember::isDead)
            .findAny()
            .orElseThrow()
            .endpoint();
    assertThat(value("members", "address", address, "verdict", "NOT_CONNECTED")).isOne();
    assertThat(value("members", "address", address, "verdict", "HEALTHY")).isZero();
  }

  @Test
  void reportsACorruptAlarmUntilItIsDisarmed() {
    SimulatedMember corrupt = cluster.followers().get(0);

    cluster.consensus().raiseCorruptAlarm(corrupt.id());
    etcd.kv().get("key");
    cluster.advance(Duration.ofSeconds(10));

    assertThat(value("alarms", "alarm", "CORRUPT")).isOne();
    assertThat(value("alarms", "alarm", "NOSPACE")).isZero();
    assertThat(value("members", "address", corrupt.endpoint(), "verdict", "CORRUPT")).isOne();
    cluster.consensus().disarmAlarms();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(value("alarms", "alarm", "CORRUPT")).isZero();
  }

  @Test
  void showsATypedCacheAsStaleWhileItKeepsALastGoodValue() {
    etcd.kv().put("numbers/a", "1");
    etcd.kv().typed("numbers/", Codec.int64()).cache();

    etcd.kv().put("numbers/a", "one");
    cluster.advance(Duration.ofSeconds(30));
    etcd.kv().put("numbers/a", "two");
    cluster.advance(Duration.ofSeconds(30));

    assertThat(value("caches", "state", "STALE")).isEqualTo(1);
    assertThat(value("caches.staleness")).isBetween(59.0, 61.0);

    etcd.kv().put("numbers/a", "2");
    cluster.advance(Duration.ofSeconds(1));

    assertThat(value("caches", "state", "ACTIVE")).isEqualTo(1);
    assertThat(value("caches.staleness")).isLessThan(2);
  }

  @Test
  void countsUndecodableValuesFromGetsWatchesCachesAndDirectories() {
    Codec<Integer> numbers =
        Codec.of(number -> Bytes.utf8(number.toString()), bytes -> Integer.valueOf(bytes.utf8()));
    var typed = etcd.kv().typed("numbers/", numbers);
    typed.cache();
    typed.watch(change -> {});
    etcd.coordination().registry("numbers/", numbers).directory();

    etcd.kv().put("numbers/a/good", "1");
    etcd.kv().put("numbers/a/bad", "one");
    assertThatThrownBy(() -> typed.get("a/bad")).isInstanceOf(DecodingException.class);
    cluster.advance(Duration.ofSeconds(1));

    assertThat(value("undecodable")).isEqualTo(4);
  }

  @Test
  void countsAnUnhandledCacheFailureUnderItsOwnKindTag() {
    assertThat(value("unhandled.ends", "kind", "cache")).isZero();
    etcd.kv().cache(KeyRange.all(), cache -> cache.maxKeys(1));

    etcd.kv().put("a", "value");
    etcd.kv().put("b", "value");
    cluster.advance(Duration.ofSeconds(1));

    assertThat(value("unhandled.ends", "kind", "cache")).isEqualTo(1);
    assertThat(value("unhandled.ends", "kind", "watch")).isZero();
  }

  @Test
  void aSlowMemberShowsInTheLatencyOfItsEndpoint() {
    SimulatedMember slow = cluster.followers().get(0);
    slow.delayClients(Duration.ofMillis(40));

    IntStream.range(0, 1_000).forEach(i -> etcd.kv().get("key"));

    assertThat(value("endpoints.slow")).isEqualTo(1);
    assertThat(latency(slow)).isGreaterThan(30 + latency(cluster.leader()));
  }

  private double latency(SimulatedMember member) {
    return registry
        .get("etcd.client.attempts")
        .tags("endpoint", member.endpoint(), "status", "OK")
        .timer()
        .mean(TimeUnit.MILLISECONDS);
  }

  @Test
  void countsRetriesAndUnknownOutcomesOfWritesToAFrozenLeader() {
    assertThat(value("retries") + value("unknown.outcomes")).isZero();
    cluster.leader().freeze();

    var retried = etcd.kv().async().with(call -> call.idempotent(true)).put("key", "value");
    assertThatThrownBy(() -> etcd.kv().put("key", "value"))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.await(retried);

    long attempts =
        registry.get("etcd.client.attempts").timers().stream().mapToLong(Timer::count).sum();
    assertThat(value("retries")).isPositive().isEqualTo(attempts - 2.0);
    assertThat(value("unknown.outcomes")).isEqualTo(1);
    assertThat(value("failures", "operation", "put")).isEqualTo(1);
  }

  @Test
  void theMarginOfALeaseShrinksDuringAnOutage() {
    assertThat(value("leases.margin")).isNaN();
    etcd.leases().keep(TTL);
    etcd.leases().keep(TTL.multipliedBy(10));

    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(Duration.ofSeconds(25));

    assertThat(value("leases.margin")).isBetween(4.5, 5.0);
    assertThat(value("leases", "state", "AT_RISK")).isEqualTo(1);
    assertThat(value("leases", "state", "ACTIVE")).isEqualTo(1);
  }

  @Test
  void unconsumedWatchEventsCountAsLag() {
    etcd.kv().watchIterator(KeyRange.key("key"));
    assertThat(value("watches.lag")).isZero();

    etcd.kv().put("key", "value");
    cluster.advance(Duration.ofSeconds(7));

    assertThat(value("watches.lag")).isBetween(6.9, 7.1);
    assertThat(value("watches.buffered")).isEqualTo(1);
    assertThat(value("watches", "state", "ACTIVE")).isEqualTo(1);
  }

  @Test
  void aCacheKeepsItsKeysAndLagsDuringAnOutage() {
    etcd.kv().put("key", "value");
    etcd.kv().cache(KeyRange.prefix("key"));

    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(Duration.ofSeconds(7));

    assertThat(value("caches", "state", "DISCONNECTED")).isEqualTo(1);
    assertThat(value("caches.keys")).isEqualTo(1);
    assertThat(value("caches.bytes")).isEqualTo(8);
    assertThat(value("watches.lag")).isBetween(6.9, 7.1);
  }

  @Test
  void countsTheLeaseOfALockSessionAsABackgroundCall() {
    etcd.coordination().lock("secret").acquire(TTL);

    assertThat(value("background.calls", "operation", "lease keep", "status", "OK")).isEqualTo(1);
    assertThat(registry.getMeters())
        .noneMatch(meter -> meter.getId().toString().contains("secret"));
  }

  @Test
  void removesTheTimersOfReplacedEndpoints() {
    for (SimulatedMember member : cluster.members()) {
      etcd.connection().replaceEndpoints(List.of(member.endpoint()));
      cluster.advance(Duration.ofSeconds(1));
      etcd.kv().get("key");

      assertThat(registry.get("etcd.client.attempts").timers())
          .extracting(timer -> timer.getId().getTag("endpoint"))
          .containsExactly(member.endpoint());
    }
  }

  @Test
  void bindingTwiceCountsOnce() {
    metrics.bindTo(registry);

    etcd.kv().get("key");

    assertThat(value("attempts")).isEqualTo(1);
  }

  @Test
  void closingRemovesAllMetersEvenWithACallInFlight() {
    var inFlight = etcd.kv().async().get("key");

    metrics.close();
    cluster.await(inFlight);

    assertThat(registry.getMeters()).isEmpty();
  }
}
