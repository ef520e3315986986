package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Determines which cluster the client should use when its endpoints may lead to different clusters.
 * Each member that responds is one vote for its cluster, even if several endpoints lead to that
 * member. Not thread-safe.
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
   * Stops waiting for an endpoint to report. A vote that the endpoint has already cast still
   * counts, even if the endpoint has disconnected since. If such votes were dropped, a restart of
   * one member could break a tie between two clusters in favour of the wrong cluster.
   */
  void stopWaitingFor(Endpoint endpoint) {
    awaited.remove(endpoint);
  }

  void stopWaiting() {
    awaited.clear();
  }

  /**
   * Returns a new vote for a changed endpoint list. The reports of the endpoints that are still in
   * the list are carried over.
   */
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

  /** Returns whether the vote is still waiting for any endpoint to report. */
  boolean isWaiting() {
    return !awaited.isEmpty();
  }

  /**
   * Returns the ID of the cluster with the most members, provided that the endpoints which have yet
   * to report cannot change that result. Returns empty if the result is still open, or is a tie.
   */
  OptionalLong winner() {
    Map<Long, Set<Long>> members = new HashMap<>(); // member IDs by cluster ID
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
