package dev.rondo.etcd.benchmarks.throughput;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** How many requests for keys each member has served, in the order of the endpoints. */
record MemberRequests(List<Long> counts) {
  MemberRequests since(MemberRequests earlier) {
    return new MemberRequests(
        IntStream.range(0, counts.size())
            .mapToObj(i -> counts.get(i) - earlier.counts.get(i))
            .toList());
  }

  MemberRequests plus(MemberRequests other) {
    return new MemberRequests(
        IntStream.range(0, counts.size())
            .mapToObj(i -> counts.get(i) + other.counts.get(i))
            .toList());
  }

  /** Returns the shares in percent, such as {@code 50 / 0 / 50}. */
  String shares() {
    long all = counts.stream().mapToLong(Long::longValue).sum();
    return counts.stream()
        .map(count -> Long.toString(Math.round(100.0 * count / all)))
        .collect(Collectors.joining(" / "));
  }
}
