package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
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
 * Holds what a {@code Connection} knows about its etcd cluster: the cluster ID, the endpoints that
 * have led to the cluster, the Raft term and leader, the alarms, and the latest revision. This
 * state is kept here so that it survives when the client replaces its gRPC channel and load
 * balancer. Thread-safe.
 *
 * <p>An endpoint that has led to this cluster is called a <i>known endpoint</i>. {@link
 * NewClusterRules} uses the known endpoints to tell a restored cluster from an unrelated one.
 */
public final class KnownCluster {
  /**
   * Matches etcd before 3.4.23, and 3.5.0 to 3.5.6, which may crash when a read-only transaction is
   * cancelled or fails.
   */
  private static final Pattern FRAGILE_VERSION =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.(1?\\d|2[0-2])|5\\.[0-6])(\\D.*)?");

  /** Matches etcd 3.7 and newer. */
  private static final Pattern AT_LEAST_3_7 =
      Pattern.compile("(3\\.([7-9]|\\d{2,})|([4-9]|\\d{2,})\\.\\d+)\\..*");

  /**
   * Limits how many known endpoints are remembered. Without a limit, the map would keep growing as
   * DNS or the member list replaces endpoints over the years.
   */
  private static final int MAX_KNOWN_ENDPOINTS = 1_000;

  /**
   * Limits how many IDs of other clusters are remembered, in case a broken server reports a
   * different cluster ID each time.
   */
  private static final int MAX_FOREIGN_IDS = 1_000;

  private final DamageReports damage = new DamageReports();
  private final RestoreDetector store = new RestoreDetector(damage::hasDiverged);
  private final ForeignResponses foreignResponses = new ForeignResponses();
  private volatile LeaderTracker leader = new LeaderTracker();
  private volatile boolean areReadTxnsSafe;
  private volatile boolean isAtLeastEtcd37;
  private volatile List<AlarmMember> alarms = List.of();

  // The following fields are written under the lock, and read for every response.
  private volatile long id;
  private volatile boolean isChosen;

  // The following fields are guarded by this.
  private final Set<MemberKey> fragile = new HashSet<>(); // last seen with a FRAGILE_VERSION
  private boolean wasReached;
  private List<Endpoint> endpoints = List.of();
  private @Nullable EndpointOrigins discovered; // null if the endpoints are a fixed list
  private final Map<Endpoint, Long> knownEndpoints =
      new LinkedHashMap<>(); // least recently seen first

  // Endpoints that used to lead to this cluster, but then led to another cluster while this cluster
  // was still working.
  private final Set<Endpoint> formerlyKnown = new HashSet<>();

  // Endpoints that have only ever led to other clusters, and the IDs of those clusters.
  private final Set<Endpoint> alwaysForeign = new HashSet<>();
  private final Set<Long> foreignIds = new HashSet<>();

  /**
   * Returns the detector that checks the header of every response for signs that etcd was restored
   * from a backup.
   */
  public RestoreDetector store() {
    return store;
  }

  /** Returns what the client knows about members with damaged data. */
  public DamageReports damage() {
    return damage;
  }

  public ForeignResponses foreignResponses() {
    return foreignResponses;
  }

  public LeaderTracker leader() {
    return leader;
  }

  /**
   * Returns a new {@link LeaderTracker} for the load balancer of a new gRPC channel, initialized
   * with the current term and leader. The previous load balancer may still be running on another
   * thread, but it keeps the old tracker, so its updates have no further effect.
   */
  public synchronized LeaderTracker handOverLeader() {
    LeaderTracker next = leader.successor();
    leader = next;
    return next;
  }

  /** Returns the cluster ID, or 0 while it is unknown. */
  public long id() {
    return id;
  }

  /** Returns whether the cluster ID in a response shows that another cluster has sent it. */
  public boolean isOtherThan(long clusterId) {
    return clusterId != 0 && isChosen && clusterId != id;
  }

  /**
   * Adopts the cluster ID from a member list response, if no cluster ID is known yet. Behind some
   * proxies, that response is the only one that includes the ID.
   */
  public synchronized void listed(long clusterId) {
    if (id == 0) {
      id = clusterId;
      isChosen = clusterId != 0; // no vote, because the advertised URLs would decide it
    }
  }

  /**
   * Sets the endpoints that discovery has found in DNS and in the member list.
   *
   * @param origins null once discovery has stopped
   */
  public synchronized void setDiscovered(@Nullable EndpointOrigins origins) {
    discovered = origins;
  }

  synchronized EndpointOrigins origins() {
    return discovered != null ? discovered : new EndpointOrigins(endpoints, List.of(), false);
  }

  /**
   * Returns the endpoints that have led to this cluster, each with the ID of the member that it
   * last reached.
   */
  synchronized Map<Endpoint, Long> knownEndpoints() {
    return Map.copyOf(knownEndpoints);
  }

  synchronized void addKnownEndpoint(Endpoint endpoint, long memberId) {
    alwaysForeign.remove(endpoint);
    knownEndpoints.remove(endpoint);
    knownEndpoints.put(endpoint, memberId);
    if (knownEndpoints.size() > MAX_KNOWN_ENDPOINTS) {
      knownEndpoints.remove(knownEndpoints.keySet().iterator().next());
    }
  }

  synchronized void removeKnownEndpoint(Endpoint endpoint) {
    if (knownEndpoints.remove(endpoint) != null) {
      formerlyKnown.add(endpoint);
    }
  }

  /**
   * Records that an endpoint leads to another cluster while the client's cluster is still working.
   * Does nothing if the endpoint has ever led to the client's cluster, because its host may just be
   * the first to have been restored from a backup.
   */
  synchronized void recordForeignEndpoint(Endpoint endpoint, long clusterId) {
    if (hasNeverLedHere(endpoint)) {
      alwaysForeign.add(endpoint);
      if (foreignIds.size() < MAX_FOREIGN_IDS) {
        foreignIds.add(clusterId);
      }
    }
  }

  /**
   * Returns the endpoints that should not be trusted when they report the given new cluster ID,
   * because they probably lead to an unrelated cluster rather than a restored one.
   *
   * <p>Only an endpoint that has never led to the client's cluster can be a suspect. If {@link
   * #recordForeignEndpoint} has recorded the given ID, all such endpoints are suspects, because the
   * ID itself probably belongs to an unrelated cluster. Otherwise, only the endpoints recorded by
   * that method are suspects.
   */
  synchronized Set<Endpoint> suspects(long clusterId) {
    return endpoints.stream()
        .filter(this::hasNeverLedHere)
        .filter(each -> alwaysForeign.contains(each) || foreignIds.contains(clusterId))
        .collect(Collectors.toUnmodifiableSet());
  }

  private boolean hasNeverLedHere(Endpoint endpoint) {
    return !knownEndpoints.containsKey(endpoint) && !formerlyKnown.contains(endpoint);
  }

  /** Returns the alarms that the members have last reported. */
  public List<AlarmMember> alarms() {
    return alarms;
  }

  void setAlarms(List<AlarmMember> reported) {
    damage.setCorruptAlarms(StatusAlarms.membersWithCorruptAlarm(reported));
    alarms = reported;
  }

  /**
   * Returns whether the client has chosen its cluster. Returns false at startup, and again after
   * the application has replaced all endpoints, until the next choice is made.
   */
  public boolean isChosen() {
    return isChosen;
  }

  /** Returns whether any endpoint has ever been connected. */
  public synchronized boolean wasReached() {
    return wasReached;
  }

  /**
   * Records that a member is connected, and which transactions are safe with the etcd versions that
   * it reports.
   *
   * @param report null if the member has not reported anything
   * @param isAlone whether this is the only connected member at its endpoint. If so, and its
   *     version is known, the unsafe versions recorded earlier for that endpoint are forgotten.
   *     They may come from a member that has since been replaced, and would otherwise keep
   *     read-only transactions marked as unsafe.
   */
  public synchronized void reached(
      MemberKey member, @Nullable MemberReport report, boolean isAlone) {
    wasReached = true;
    isAtLeastEtcd37 = report != null && AT_LEAST_3_7.matcher(report.clusterVersion()).matches();
    String version = report == null ? "" : report.version();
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

  /**
   * Returns whether the client can safely send read-only transactions. Returns false if no member
   * has been reached yet, or if a member runs an etcd version that may crash when such a
   * transaction is cancelled.
   */
  public boolean areReadTxnsSafe() {
    return areReadTxnsSafe;
  }

  /** Returns whether the latest report shows that no member is older than etcd 3.7. */
  public boolean isAtLeastEtcd37() {
    return isAtLeastEtcd37;
  }

  synchronized void choose(long clusterId) {
    if (clusterId != id) {
      knownEndpoints.clear();
      formerlyKnown.clear();
      alwaysForeign.clear();
      foreignIds.clear();
      foreignResponses.clear();
      setAlarms(List.of());
    }
    id = clusterId;
    isChosen = true;
  }

  /**
   * Handles a change of the endpoint list. If the application has replaced all endpoints, it may
   * want a different cluster, so the cluster is chosen again. A change that comes from DNS or the
   * member list never has that effect.
   */
  synchronized void endpointsChanged(Set<Endpoint> changed) {
    if (discovered == null && Collections.disjoint(endpoints, changed)) {
      isChosen = false;
    }
    endpoints = List.copyOf(changed);
    formerlyKnown.retainAll(changed);
    alwaysForeign.retainAll(changed);
    fragile.removeIf(member -> !changed.contains(member.endpoint()));
    areReadTxnsSafe = wasReached && fragile.isEmpty();
  }
}
