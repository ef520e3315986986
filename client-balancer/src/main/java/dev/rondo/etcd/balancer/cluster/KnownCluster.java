package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.wire.AlarmMember;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * All that a connection knows about its cluster: the ID, the term and the leader, and how far the
 * store has come. It outlives gRPC's channels and their balancers. Thread-safe.
 */
public final class KnownCluster {
  /** The versions that may panic when a transaction that only reads is cancelled. */
  private static final Pattern FRAGILE_VERSION = Pattern.compile("3\\.5\\.[0-6](\\D.*)?");

  private final RestoreDetector store = new RestoreDetector();
  private volatile LeaderTracker leader = new LeaderTracker();
  private volatile boolean areReadTxnsSafe;
  private volatile List<AlarmMember> alarms = List.of();

  // guarded by this
  private final Set<MemberKey> fragile = new HashSet<>(); // when they were last reached
  private long id;
  private boolean isChosen;
  private boolean wasReached;
  private Set<Endpoint> endpoints = Set.of();
  private Set<Endpoint> memberEndpoints = Set.of();

  /** Returns the detector that sees the headers of all responses. */
  public RestoreDetector store() {
    return store;
  }

  public LeaderTracker leader() {
    return leader;
  }

  /**
   * Hands the term and the leader to the balancer of a new channel. The previous balancer, which
   * may still run on another thread, cannot change them any more.
   */
  public synchronized LeaderTracker handOverLeader() {
    LeaderTracker next = leader.successor();
    leader = next;
    return next;
  }

  /** Returns the ID of the cluster; 0 while it is unknown. */
  public synchronized long id() {
    return id;
  }

  /** Takes the ID from a member list if none is known. Proxies may tell it in no other way. */
  public synchronized void listed(long clusterId) {
    if (id == 0) {
      id = clusterId;
    }
  }

  /**
   * Sets the endpoints from the latest member list; none if the connection does not follow that.
   */
  public synchronized void setMemberEndpoints(List<Endpoint> listed) {
    memberEndpoints = Set.copyOf(listed);
  }

  /** Returns whether the endpoint is in use only because no listed member is connected. */
  synchronized boolean isFallback(Endpoint endpoint) {
    return !memberEndpoints.isEmpty() && !memberEndpoints.contains(endpoint);
  }

  /** Returns the alarms that the members have last reported. */
  public List<AlarmMember> alarms() {
    return alarms;
  }

  void setAlarms(List<AlarmMember> reported) {
    alarms = reported;
  }

  /** Returns whether a cluster was chosen for the current endpoints. */
  synchronized boolean isChosen() {
    return isChosen;
  }

  /** Returns whether any endpoint has ever been connected. */
  public synchronized boolean wasReached() {
    return wasReached;
  }

  /**
   * Notes that a member is connected.
   *
   * @param version empty if it does not report it
   * @param isAlone whether it is the only one at its endpoint, where it may have replaced another
   */
  public synchronized void reached(MemberKey member, String version, boolean isAlone) {
    wasReached = true;
    if (isAlone && !version.isEmpty()) {
      fragile.removeIf(earlier -> earlier.endpoint().equals(member.endpoint()));
    }
    if (FRAGILE_VERSION.matcher(version).matches()) {
      fragile.add(member);
    } else if (!version.isEmpty()) {
      fragile.remove(member);
    }
    areReadTxnsSafe = fragile.isEmpty();
  }

  /** See {@code Calls.areReadTxnsSafe}. */
  public boolean areReadTxnsSafe() {
    return areReadTxnsSafe;
  }

  synchronized void choose(long clusterId) {
    id = clusterId;
    isChosen = true;
  }

  /** Handles a new endpoint list. One with none of the old endpoints may be of any cluster. */
  synchronized void endpointsChanged(Set<Endpoint> changed) {
    if (Collections.disjoint(endpoints, changed)) {
      isChosen = false;
    }
    endpoints = Set.copyOf(changed);
    fragile.removeIf(member -> !changed.contains(member.endpoint()));
    areReadTxnsSafe = wasReached && fragile.isEmpty();
  }
}
