package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.connect.DnsClient;
import dev.rondo.etcd.balancer.connect.DnsException;
import dev.rondo.etcd.balancer.connect.SrvRecord;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the endpoints of a cluster in its DNS SRV records.
 *
 * @param seed the random seed for shuffling the endpoints. It differs between connections, so that
 *     they do not all send their first calls to the same member.
 */
record SrvLookup(EndpointSource.Srv srv, Endpoint.Scheme scheme, DnsClient dns, long seed) {
  static final Duration MIN_TTL = Duration.ofSeconds(5);
  static final Duration MAX_TTL = Duration.ofHours(1);

  private static final String NO_RECORDS_ADVICE = "; check the domain name, or add the records";

  /**
   * The result of a lookup.
   *
   * @param groups the endpoints grouped by SRV priority, the most preferred group first; never
   *     empty
   * @param ttl how long the result is valid
   */
  record SrvAnswer(List<List<Endpoint>> groups, Duration ttl) {}

  /**
   * Looks up the records without blocking. The future fails with a {@link DnsException} if the
   * lookup fails, or if it returns no endpoint.
   */
  CompletableFuture<SrvAnswer> resolve() {
    return dns.srvRecords(srv.service()).thenCompose(this::answer);
  }

  private CompletableFuture<SrvAnswer> answer(List<SrvRecord> records) {
    records.forEach(record -> srv.domain().addTarget(record.target()));
    List<List<Endpoint>> groups = groups(records);
    if (!groups.isEmpty()) {
      return CompletableFuture.completedFuture(new SrvAnswer(groups, ttl(records)));
    }
    return dns.srvRecords(srv.otherService())
        .handle(
            (others, failure) -> {
              String advice =
                  failure != null || others.isEmpty() ? NO_RECORDS_ADVICE : schemeAdvice();
              throw new DnsException("no usable SRV records found" + advice);
            });
  }

  /** Groups the endpoints by SRV priority. The lowest number, which is preferred, comes first. */
  List<List<Endpoint>> groups(List<SrvRecord> records) {
    SortedMap<Integer, List<SrvRecord>> groups = new TreeMap<>();
    for (SrvRecord record : records) {
      if (record.port() > 0) {
        groups.computeIfAbsent(record.priority(), absent -> new ArrayList<>()).add(record);
      }
    }
    return groups.values().stream().map(this::endpoints).toList();
  }

  /**
   * Returns the endpoints in a shuffled order, which is the same each time this connection looks up
   * the same records.
   */
  private List<Endpoint> endpoints(List<SrvRecord> group) {
    List<Endpoint> endpoints =
        new ArrayList<>(
            group.stream()
                .map(record -> new Endpoint(scheme, record.target(), record.port()))
                .distinct()
                .sorted(Comparator.comparing(Endpoint::toString))
                .toList());
    Collections.shuffle(endpoints, new Random(seed));
    return endpoints;
  }

  static Duration ttl(List<SrvRecord> records) {
    Duration ttl =
        records.stream().map(SrvRecord::ttl).min(Comparator.naturalOrder()).orElse(MIN_TTL);
    return Durations.clamp(ttl, MIN_TTL, MAX_TTL);
  }

  private String schemeAdvice() {
    return ", but "
        + srv.otherService()
        + " has records; "
        + (scheme.isSecure()
            ? "to use them without TLS, set DnsSrv.Builder.plaintext(true)"
            : "to use them with TLS, remove DnsSrv.Builder.plaintext(true)");
  }
}
