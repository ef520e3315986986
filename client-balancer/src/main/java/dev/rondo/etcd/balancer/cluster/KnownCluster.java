package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.wire.AlarmMember;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All that a connection knows about its cluster: the ID, the endpoints that have led to it, the
 * term and the leader, the alarms, and how far the store has come. It outlives gRPC's channels and
 * their balancers. Thread-safe.
 */
public final class KnownCluster {
  /** The versions that may panic when a transaction that only reads is cancelled. */
  private static final Pattern FRAGILE_VERSION = Pattern.compile("3\\.5\\.[0-6](\\D.*)?");

  /** Limits the memory for endpoints that DNS or the member list has replaced over the years. */
  private static final int MAX_WITNESSES = 1_000;

  /** Limits the memory for a broken server that reports another cluster ID each time. */
  private static final int MAX_FOREIGN_IDS = 1_000;

  private final RestoreDetector store = new RestoreDetector();
  private volatile LeaderTracker leader = new LeaderTracker();
  private volatile boolean areReadTxnsSafe;
  private volatile List<AlarmMember> alarms = List.of();

  // guarded by this
  private final Set<MemberKey> fragile = new HashSet<>(); // when they were last reached
  private long id;
  private boolean isChosen;
  private boolean wasReached;
  private List<Endpoint> endpoints = List.of();
  private @Nullable EndpointOrigins discovered; // null while the application sets the endpoints
  private final Map<Endpoint, Long> witnesses = new LinkedHashMap<>(); // least recently seen first

  // Endpoints that were witnesses, but then led elsewhere while this cluster was working.
  private final Set<Endpoint> formerWitnesses = new HashSet<>();

  // Endpoints that have only ever led to other clusters, and the IDs of those clusters.
  private final Set<Endpoint> alwaysForeign = new HashSet<>();
  private final Set<Long> foreignIds = new HashSet<>();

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
      isChosen = clusterId != 0; // or the advertised URLs would choose the cluster
    }
  }

  /** Sets what DNS and the member list have supplied, or null once the discovery has stopped. */
  public synchronized void setDiscovered(@Nullable EndpointOrigins origins) {
    discovered = origins;
  }

  synchronized EndpointOrigins origins() {
    return discovered != null ? discovered : new EndpointOrigins(endpoints, List.of(), false);
  }

  /** Returns the endpoints that have led to this cluster, with the member that each has reached. */
  synchronized Map<Endpoint, Long> witnesses() {
    return Map.copyOf(witnesses);
  }

  synchronized void addWitness(Endpoint endpoint, long memberId) {
    alwaysForeign.remove(endpoint);
    witnesses.remove(endpoint);
    witnesses.put(endpoint, memberId);
    if (witnesses.size() > MAX_WITNESSES) {
      witnesses.remove(witnesses.keySet().iterator().next());
    }
  }

  synchronized void removeWitness(Endpoint endpoint) {
    if (witnesses.remove(endpoint) != null) {
      formerWitnesses.add(endpoint);
    }
  }

  /**
   * Records that an endpoint leads to another cluster while this cluster is working. Ignores an
   * endpoint that once led to this cluster, because its host may be the first one to be restored.
   */
  synchronized void ledElsewhere(Endpoint endpoint, long clusterId) {
    if (hasNeverLedHere(endpoint)) {
      alwaysForeign.add(endpoint);
      if (foreignIds.size() < MAX_FOREIGN_IDS) {
        foreignIds.add(clusterId);
      }
    }
  }

  /**
   * Returns the endpoints that are suspected of leading to a foreign cluster if they report this
   * ID. They have never led to this cluster, and either the endpoint or the ID was recorded by
   * {@link #ledElsewhere}.
   */
  synchronized Set<Endpoint> suspects(long clusterId) {
    return endpoints.stream()
        .filter(this::hasNeverLedHere)
        .filter(each -> alwaysForeign.contains(each) || foreignIds.contains(clusterId))
        .collect(Collectors.toUnmodifiableSet());
  }

  private boolean hasNeverLedHere(Endpoint endpoint) {
    return !witnesses.containsKey(endpoint) && !formerWitnesses.contains(endpoint);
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
    if (clusterId != id) {
      witnesses.clear();
      formerWitnesses.clear();
      alwaysForeign.clear();
      foreignIds.clear();
      alarms = List.of();
    }
    id = clusterId;
    isChosen = true;
  }

  /**
   * Handles a new endpoint list. An application that replaces all its endpoints may choose any
   * cluster. DNS and the member list do not have that right.
   */
  synchronized void endpointsChanged(Set<Endpoint> changed) {
    if (discovered == null && Collections.disjoint(endpoints, changed)) {
      isChosen = false;
    }
    endpoints = List.copyOf(changed);
    formerWitnesses.retainAll(changed);
    alwaysForeign.retainAll(changed);
    fragile.removeIf(member -> !changed.contains(member.endpoint()));
    areReadTxnsSafe = wasReached && fragile.isEmpty();
  }
}
