package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.connect.ConnectPlan.Goal;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.SearchLimits;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberRoster;
import dev.rondo.etcd.balancer.member.ProbeSchedule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members behind endpoints that lead to several members, such as the address of an L4
 * load balancer. It makes the endpoints open further connections until each voter is connected, or
 * until further tries find no new member. A <em>try</em> is one such connection attempt.
 *
 * <p>The member list shows whether a voter is missing. The client never connects to the URLs in
 * that list. The search is faster while the leader is missing, and while fewer than a majority of
 * the voters are connected. A majority is enough, because it includes at least one member of every
 * possible quorum.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class MemberSearch {
  private final ContextTimers timers;
  private final int maxConnections;
  private final Supplier<List<EndpointPool>> endpoints;
  private final LongSupplier leader;
  private final Runnable onChange;
  private final SearchBackoff backoff;
  private @Nullable MemberRoster roster; // null until a member has sent or denied the list
  private Set<Long> reached = Set.of();
  private int triesInFlight;
  private int turn; // round-robin position among the candidate endpoints
  private @Nullable Timer nextTry;
  private @Nullable Long listedAt; // null until the member list has been requested
  private boolean isStopped;

  /**
   * Creates a search that does nothing before the first {@link #update}.
   *
   * @param maxConnections the maximum number of connections for each endpoint
   * @param leader returns the leader's ID, or 0 if the leader is unknown or may be down
   * @param onChange runs when a try has ended or a member list has arrived, and must cause a call
   *     of {@link #update}
   */
  public MemberSearch(
      ContextTimers timers,
      int maxConnections,
      Supplier<List<EndpointPool>> endpoints,
      LongSupplier leader,
      Runnable onChange) {
    this.leader = leader;
    this.timers = timers;
    this.maxConnections = maxConnections;
    this.endpoints = endpoints;
    this.onChange = onChange;
    this.backoff = new SearchBackoff(timers.scheduler());
  }

  /**
   * Schedules the next try, if one is needed. Called when the connections or the verdicts change.
   */
  public void update() {
    Timer.stop(nextTry);
    if (!isNeeded()) {
      return;
    }
    noteGainsAndLosses();
    long leaderId = leader.getAsLong();
    backoff.setMissingLeader(isAnyBalanced() && !reached.contains(leaderId) ? leaderId : 0);
    List<EndpointPool> candidates = candidates();
    if (isWorthATry(candidates)) {
      nextTry = timers.schedule(() -> tryAnother(Goal.FURTHER_MEMBER), untilNextTry(candidates));
    }
  }

  /**
   * Forgets the member list and restarts the search, because the new endpoints may belong to
   * another cluster.
   */
  public void endpointsChanged() {
    listedAt = null;
    roster = null;
    backoff.restart();
  }

  /** Resets the backoff, so that the next tries follow each other quickly. */
  public void restart() {
    backoff.restart();
  }

  /** Requests the member list if it is still missing, because it may have needed the new token. */
  public void tokenChanged() {
    if (roster == null && isNeeded()) {
      list();
    }
  }

  /** Returns whether the search is making quick tries, and so may find another member shortly. */
  public boolean isLooking() {
    return isNeeded() && backoff.isQuick() && !candidates().isEmpty();
  }

  /**
   * Returns whether an endpoint may lead to further members. Returns false if the client assumes
   * that each endpoint leads to exactly one member.
   */
  boolean mayHideMembers() {
    boolean isAlone = roster != null && roster.voters() == 1;
    return isNeeded() && !isAlone;
  }

  /**
   * Returns whether a voter is missing behind this endpoint.
   *
   * <p>Returns false if, until the backoff has reached its maximum, all tries have succeeded but
   * have reached only a healthy minority of the voters. The other members must then be alive, and
   * the load balancer is just not sending this client to them.
   */
  public boolean missesVoterAt(EndpointPool endpoint) {
    return isNeeded()
        && candidates().contains(endpoint)
        && (hasMajority()
            || lacksHealthyVoter()
            || endpoint.hasFailedTry()
            || !backoff.isSlowest());
  }

  /** Returns the IDs of the voters whose absence behind this endpoint is unlikely to be chance. */
  public List<Long> overdueVoters(EndpointPool endpoint) {
    List<Long> missing = roster().voterIds().stream().filter(id -> !reached.contains(id)).toList();
    boolean isOnlySuspect = missing.size() == 1 && endpoint.hasFailedTry() && !backoff.isQuick();
    return isBalanced(endpoint) && (isOnlySuspect || backoff.hasTriedEachOf(roster().voters()))
        ? missing
        : List.of();
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(nextTry);
  }

  private boolean isNeeded() {
    return maxConnections > 1
        && !isStopped
        && (endpoints.get().size() < SearchLimits.USUAL_VOTERS
            || memberIds().count() > memberIds().distinct().count()
            || endpoints.get().stream().anyMatch(each -> each.members().size() > 1));
  }

  /**
   * Requests the member list if it is older than {@code maxAge}, because the cluster may have
   * grown. Returns the time until the next request.
   */
  public long listIfOlderThan(long maxAge) {
    if (listedAt != null && timers.scheduler().nanoTime() - listedAt >= maxAge) {
      list();
    }
    return listedAt == null
        ? ProbeSchedule.NEVER
        : listedAt + maxAge - timers.scheduler().nanoTime();
  }

  private void list() {
    listedAt = null;
    List<ConnectedMember> known = connections().filter(MemberSearch::isOneMember).toList();
    if (isNeeded() && !known.isEmpty()) {
      listedAt = timers.scheduler().nanoTime();
      known.stream()
          .filter(ConnectedMember::isHealthyVoter)
          .findFirst()
          .orElse(known.get(0))
          .prober()
          .roster(this::listed);
    }
  }

  /** Handles a new member list. A denied request does not replace a list that is already known. */
  private void listed(MemberRoster next) {
    if (roster != null && next.hasNewVoterSince(roster)) {
      backoff.restart();
    }
    if (roster == null || !next.equals(MemberRoster.UNKNOWN)) {
      roster = next;
    }
    if (backoff.isExhausted() && !isWorthATry(candidates())) {
      tryAnother(Goal.NEW_ADDRESS);
    }
    onChange.run();
  }

  private void noteGainsAndLosses() {
    Set<Long> before = reached;
    reached = memberIds().collect(Collectors.toSet());
    boolean isChanged = !reached.equals(before);
    if (listedAt == null || (isChanged && roster().equals(MemberRoster.UNKNOWN))) {
      list();
    }
    if (!isChanged || !isAnyBalanced()) {
      return;
    }
    if (before.containsAll(reached) && hasMajority()) {
      backoff.restartSlowly(); // the lost member will not be back immediately
    } else {
      backoff.restart();
    }
  }

  /**
   * Returns whether another try should be scheduled. Before the member list has arrived, the client
   * only searches if it has no healthy voter.
   */
  private boolean isWorthATry(List<EndpointPool> candidates) {
    if (candidates.isEmpty() || lacksHealthyVoter()) {
      return !candidates.isEmpty();
    }
    return roster != null
        && (!backoff.isExhausted()
            || isAnyBalanced()
            || candidates.stream().anyMatch(EndpointPool::hasUntriedAddress));
  }

  private long untilNextTry(List<EndpointPool> candidates) {
    if (backoff.isQuick() || candidates.stream().anyMatch(EndpointPool::hasUntriedAddress)) {
      Duration connectTime =
          Collections.max(candidates.stream().map(EndpointPool::connectTime).toList());
      return backoff.untilQuickTry(
          triesInFlight > 0,
          connectTime.toNanos() * (lacksHealthyVoter() ? 1 : SearchLimits.PAUSE_FACTOR));
    }
    return backoff.untilSlowTry(
        lacksHealthyVoter() ? SearchLimits.MAX_URGENT_BACKOFF : Limits.IDLE);
  }

  private void tryAnother(Goal goal) {
    List<EndpointPool> candidates = candidates();
    if (candidates.isEmpty() || isStopped) {
      return;
    }
    EndpointPool next = candidates.get(Math.floorMod(turn++, candidates.size()));
    backoff.tryStarted(/* counts= */ goal != Goal.NEW_ADDRESS && !next.hasUntriedAddress());
    triesInFlight++;
    next.tryAnother(
        goal,
        () -> {
          triesInFlight--;
          onChange.run();
        });
    update();
  }

  /**
   * Returns the endpoints behind which a missing voter may be found. Each endpoint without a
   * connection is assumed to account for one of the missing voters.
   */
  private List<EndpointPool> candidates() {
    long unconnected = endpoints.get().stream().filter(each -> each.members().isEmpty()).count();
    if (roster().votersAmong(reached) + unconnected >= roster().voters()) {
      return List.of();
    }
    return endpoints.get().stream().filter(this::mayHaveMore).toList();
  }

  private boolean mayHaveMore(EndpointPool endpoint) {
    List<ConnectedMember> connections = endpoint.members();
    return !connections.isEmpty()
        && connections.size() < maxConnections
        && isOneMember(connections.get(0))
        && (isBalanced(endpoint)
            || !roster().isOwnAddress(memberId(connections.get(0)), endpoint.endpoint()));
  }

  private boolean isAnyBalanced() {
    return endpoints.get().stream().anyMatch(this::isBalanced);
  }

  /**
   * Returns whether the endpoint has led to more than one voter. A member that has left the cluster
   * does not count, because its replacement may have the same address.
   */
  public boolean isBalanced(EndpointPool endpoint) {
    return roster().votersAmong(endpoint.everReachedMembers()) > 1;
  }

  private boolean hasMajority() {
    return 2 * roster().votersAmong(reached) > roster().voters();
  }

  private boolean lacksHealthyVoter() {
    return !hasMajority() && connections().noneMatch(ConnectedMember::isHealthyVoter);
  }

  /** Returns the latest member list, or {@link MemberRoster#UNKNOWN} if there is none. */
  public MemberRoster roster() {
    return Objects.requireNonNullElse(roster, MemberRoster.UNKNOWN);
  }

  private Stream<ConnectedMember> connections() {
    return endpoints.get().stream().flatMap(endpoint -> endpoint.members().stream());
  }

  private Stream<Long> memberIds() {
    return connections().map(MemberSearch::memberId).filter(id -> id != 0);
  }

  private static long memberId(ConnectedMember member) {
    return member.connection().member().memberId();
  }

  /**
   * Returns whether the connection leads to one particular member. That is not the case for a
   * server that reports no member ID, or for an L7 load balancer, so more connections would not
   * help there.
   */
  private static boolean isOneMember(ConnectedMember member) {
    return memberId(member) != 0 || !member.isVoter(); // a learner may report no ID
  }
}
