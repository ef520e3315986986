package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.probe.MemberReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Counts the members of each cluster among some endpoints. A member that has several of them counts
 * once. Confined to one thread.
 */
final class ClusterVote {

  private final Map<Endpoint, MemberReport> reports = new HashMap<>();
  private final Set<Endpoint> awaited;

  ClusterVote(Set<Endpoint> endpoints) {
    this.awaited = new HashSet<>(endpoints);
  }

  void add(Endpoint endpoint, MemberReport report) {
    awaited.remove(endpoint);
    reports.put(endpoint, report);
  }

  /**
   * Stops waiting for an endpoint. What it has reported still counts: otherwise a restart of the
   * right member would end a tie in favour of the wrong one.
   */
  void stopWaitingFor(Endpoint endpoint) {
    awaited.remove(endpoint);
  }

  void stopWaiting() {
    awaited.clear();
  }

  /** Returns a vote among other endpoints, with what those have reported already. */
  ClusterVote among(Set<Endpoint> endpoints) {
    ClusterVote next = new ClusterVote(endpoints);
    reports.forEach(
        (endpoint, report) -> {
          if (endpoints.contains(endpoint)) {
            next.add(endpoint, report);
          }
        });
    return next;
  }

  boolean isEmpty() {
    return reports.isEmpty();
  }

  /** Returns whether an endpoint is still expected to report. */
  boolean isWaiting() {
    return !awaited.isEmpty();
  }

  /** Returns the cluster that has the most members, whatever the awaited endpoints may report. */
  OptionalLong winner() {
    Map<Long, Set<Long>> members = new HashMap<>(); // by cluster
    for (MemberReport report : reports.values()) {
      members.computeIfAbsent(report.clusterId(), id -> new HashSet<>()).add(report.memberId());
    }
    List<Integer> sizes = members.values().stream().map(Set::size).sorted().toList();
    int second = sizes.size() > 1 ? sizes.get(sizes.size() - 2) : 0;
    return members.entrySet().stream()
        .filter(cluster -> cluster.getValue().size() > second + awaited.size())
        .mapToLong(Map.Entry::getKey)
        .findAny();
  }
}
