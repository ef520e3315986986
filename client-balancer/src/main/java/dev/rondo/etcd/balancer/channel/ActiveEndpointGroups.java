package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects which endpoints are in use when the endpoints come in groups of different priority, such
 * as the member list and its fallback endpoints, or SRV records with different priorities.
 *
 * <p>The group with the highest priority is always active. While no endpoint is connected, the next
 * group is added as soon as all active endpoints have failed, or at the first {@link #update} after
 * {@link #JOIN_TIMEOUT}. Once an endpoint is connected, the groups with a lower priority than its
 * own are deactivated. Not thread-safe.
 */
final class ActiveEndpointGroups {
  /** How long the active endpoints get to connect before the next group is added. */
  static final Duration JOIN_TIMEOUT = Duration.ofSeconds(1);

  private final Set<Endpoint> connected = new HashSet<>();
  private final Set<Endpoint> failed = new HashSet<>(); // failed, and not connected since
  private List<List<Endpoint>> groups = List.of();
  private int activeCount = 1;
  private long waitingSince; // when the wait for a connected endpoint started

  ActiveEndpointGroups(long now) {
    waitingSince = now;
  }

  /** Returns the active endpoints without duplicates, highest priority first. */
  List<Endpoint> endpoints() {
    return groups.stream().limit(activeCount).flatMap(List::stream).distinct().toList();
  }

  /**
   * Replaces the groups. A connected endpoint that is still in one of the groups stays active until
   * an endpoint with a higher priority is connected.
   *
   * @param changed the new groups, highest priority first
   */
  void groups(List<List<Endpoint>> changed, long now) {
    groups = changed.stream().filter(group -> !group.isEmpty()).toList();
    update(now);
  }

  /** Updates the status of the active endpoints. */
  void updateStatuses(List<EndpointStatus> statuses, long now) {
    boolean wasConnected = !connected.isEmpty();
    connected.clear();
    failed.retainAll(statuses.stream().map(EndpointStatus::endpoint).toList());
    for (EndpointStatus status : statuses) {
      switch (status.state()) {
        case CONNECTED -> {
          connected.add(status.endpoint());
          failed.remove(status.endpoint());
        }
        case DISCONNECTED -> failed.add(status.endpoint());
        case CONNECTING -> {} // neither connected nor failed
      }
    }
    if (wasConnected && connected.isEmpty()) {
      waitingSince = now;
    }
    update(now);
  }

  /** Deactivates the groups that are no longer needed, or activates the next group if it is due. */
  void update(long now) {
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).stream().anyMatch(connected::contains)) {
        activeCount = i + 1;
        return;
      }
    }
    activeCount = Math.min(activeCount, Math.max(1, groups.size()));
    if (activeCount < groups.size() && (failed.containsAll(endpoints()) || isTimedOut(now))) {
      activeCount++;
      waitingSince = now;
    }
  }

  private boolean isTimedOut(long now) {
    return now - waitingSince >= JOIN_TIMEOUT.toNanos();
  }
}
