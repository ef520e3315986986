package dev.rondo.etcd.balancer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.connect.DnsClient;
import dev.rondo.etcd.balancer.connect.SrvRecord;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how SRV records are converted to groups of endpoints, and how long the result is valid. */
class SrvLookupTest {
  @AutoClose private final Scheduler scheduler = Scheduler.start();
  @AutoClose private final DnsClient dns = new DnsClient(List.of(), scheduler);

  private SrvLookup lookup(long seed) {
    return new SrvLookup(
        new EndpointSource.Srv("a", "b", new SrvDomain("test")), Endpoint.Scheme.HTTPS, dns, seed);
  }

  private static SrvRecord record(int priority, String target) {
    return new SrvRecord(priority, 2379, target, Duration.ofSeconds(30));
  }

  private static Endpoint endpoint(String host) {
    return Endpoint.parse("https://" + host + ":2379");
  }

  private List<List<Endpoint>> groups(SrvRecord... records) {
    return lookup(7).groups(List.of(records));
  }

  @Test
  void groupsRecordsByPriorityInAscendingOrder() {
    assertThat(groups(record(20, "c"), record(3, "a"), record(10, "b")))
        .containsExactly(List.of(endpoint("a")), List.of(endpoint("b")), List.of(endpoint("c")));
  }

  @Test
  void theOrderInAGroupIsTheSameForEachLookupButNotForEachConnection() {
    SrvRecord[] some = {record(1, "a"), record(1, "b"), record(1, "c")};
    SrvRecord[] turned = {record(1, "c"), record(1, "a"), record(1, "b")};

    assertThat(groups(turned)).isEqualTo(groups(some));
    assertThat(LongStream.range(0, 100).mapToObj(seed -> lookup(seed).groups(List.of(some))))
        .extracting(groups -> groups.get(0).get(0))
        .contains(endpoint("a"), endpoint("b"), endpoint("c"));
  }

  @Test
  void removesDuplicateRecordsFromAGroup() {
    assertThat(groups(record(1, "a"), record(1, "b"), record(1, "c"), record(1, "b")).get(0))
        .containsExactlyInAnyOrder(endpoint("a"), endpoint("b"), endpoint("c"));
  }

  @Test
  void skipsARecordWithPortZero() {
    assertThat(groups(new SrvRecord(1, 0, "a", Duration.ZERO))).isEmpty();
  }

  @Test
  void usesTheSmallestTtlClampedBetweenFiveSecondsAndAnHour() {
    assertThat(holds(0)).isEqualTo(Duration.ofSeconds(5));
    assertThat(holds(4, 60)).isEqualTo(Duration.ofSeconds(5));
    assertThat(holds(60, 30)).isEqualTo(Duration.ofSeconds(30));
    assertThat(holds(86_400)).isEqualTo(Duration.ofHours(1));
  }

  private static Duration holds(int... seconds) {
    return SrvLookup.ttl(
        Arrays.stream(seconds)
            .mapToObj(ttl -> new SrvRecord(1, 1, "a", Duration.ofSeconds(ttl)))
            .toList());
  }
}
