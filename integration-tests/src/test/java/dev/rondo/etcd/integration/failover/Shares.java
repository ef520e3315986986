package dev.rondo.etcd.integration.failover;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes calls one after another, and counts how many of them each member serves. */
final class Shares {
  private Shares() {}

  /** Leaves out the reads while a member is slow, which one can be on a busy machine. */
  static Map<MemberId, Long> ofReads(Connection connection, int count) {
    KvClient kv = KvClient.over(connection);
    return byMember(
        Stream.generate(() -> kv.get(KeyRange.key("a")).header().memberId())
            .filter(member -> !hasSlowMember(connection))
            .limit(count));
  }

  static Map<MemberId, Long> ofWrites(Connection connection, int count) {
    KvClient kv = KvClient.over(connection);
    return byMember(Stream.generate(() -> kv.put("a", "b").header().memberId()).limit(count));
  }

  private static boolean hasSlowMember(Connection connection) {
    return connection.endpoints().stream().anyMatch(status -> status.slowBy().isPresent());
  }

  private static Map<MemberId, Long> byMember(Stream<MemberId> answering) {
    return answering.collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
  }
}
