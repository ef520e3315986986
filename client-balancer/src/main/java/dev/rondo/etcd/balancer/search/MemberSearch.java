package dev.rondo.etcd.balancer.search;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.SearchLimits;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberRoster;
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
 * Has the endpoints connect again until each voter is reached, or further tries bring nobody new.
 *
 * <p>The member list says whether a voter is missing. Its URLs are never connected. The search
 * hurries for the leader, and while no majority of the voters is connected. A majority has a member
 * of every quorum.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class MemberSearch {
  private final ContextTimers timers;
  private final int maxConnections;
  private final Supplier<List<? extends SearchedEndpoint>> endpoints;
  private final LongSupplier leader;
  private final Runnable onChange;
  private final SearchPace pace;
  private @Nullable MemberRoster roster; // null until a member has answered or refused
  private Set<Long> reached = Set.of();
  private int triesInFlight;
  private int turn; // of the endpoints
  private @Nullable Timer nextTry;
  private @Nullable Timer nextList; // null until the first request
  private boolean isStopped;

  /**
   * Creates a search that does nothing before the first {@link #update}.
   *
   * @param maxConnections for each endpoint
   * @param leader returns the ID of the leader; 0 if it is unknown, or may be down
   * @param onChange has {@link #update} called, because a try has ended or a list has come
   */
  public MemberSearch(
      ContextTimers timers,
      int maxConnections,
      Supplier<List<? extends SearchedEndpoint>> endpoints,
      LongSupplier leader,
      Runnable onChange) {
    this.leader = leader;
    this.timers = timers;
    this.maxConnections = maxConnections;
    this.endpoints = endpoints;
    this.onChange = onChange;
    this.pace = new SearchPace(timers.scheduler());
  }

  /** Handles a change of the connections, or of the verdicts about their members. */
  public void update() {
    Timer.stop(nextTry);
    if (!isNeeded()) {
      return;
    }
    noteGainsAndLosses();
    long leaderId = leader.getAsLong();
    pace.setMissingLeader(isAnyBalanced() && !reached.contains(leaderId) ? leaderId : 0);
    List<SearchedEndpoint> candidates = candidates();
    if (isWorthATry(candidates)) {
      nextTry =
          timers.schedule(() -> tryAnother(/* isForNewAddress= */ false), untilNextTry(candidates));
    }
  }

  /** Forgets the member list, because other endpoints may be of another cluster. */
  public void endpointsChanged() {
    Timer.stop(nextList);
    nextList = null;
    roster = null;
    pace.restart();
  }

  /** Begins again with quick tries. */
  public void restart() {
    pace.restart();
  }

  /** Handles a new token, without which the list may have been refused. */
  public void tokenChanged() {
    if (roster == null && isNeeded()) {
      list();
    }
  }

  /** Returns whether another member may be found in a moment. */
  public boolean isLooking() {
    return isNeeded() && pace.isQuick() && !candidates().isEmpty();
  }

  /** Returns false if each endpoint is taken for the address of one member. */
  public boolean mayHideMembers() {
    boolean isAlone = roster != null && roster.voters() == 1;
    return isNeeded() && !isAlone;
  }

  /**
   * Returns whether a voter should be found behind this endpoint. If all tries for a minute lead to
   * a sound minority, the balancer keeps this client from members that are alive.
   */
  public boolean missesVoterAt(SearchedEndpoint endpoint) {
    return isNeeded()
        && candidates().contains(endpoint)
        && (hasMajority() || isStranded() || endpoint.hasFailedTry() || !pace.isSlowest());
  }

  /** Returns the voters whose absence behind this endpoint is hardly bad luck. */
  public List<Long> overdueVoters(SearchedEndpoint endpoint) {
    List<Long> missing = roster().voterIds().stream().filter(id -> !reached.contains(id)).toList();
    boolean isOnlySuspect = missing.size() == 1 && endpoint.hasFailedTry() && !pace.isQuick();
    return isBalanced(endpoint) && (isOnlySuspect || pace.hasTriedEachOf(roster().voters()))
        ? missing
        : List.of();
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(nextTry);
    Timer.stop(nextList);
  }

  private boolean isNeeded() {
    return maxConnections > 1
        && !isStopped
        && (endpoints.get().size() < SearchLimits.USUAL_VOTERS
            || memberIds().count() > memberIds().distinct().count()
            || endpoints.get().stream().anyMatch(each -> each.connections().size() > 1));
  }

  /** Requests the member list now, and again at intervals, because the cluster may grow. */
  private void list() {
    Timer.stop(nextList);
    nextList = null;
    List<MonitoredConnection> known = connections().filter(MemberSearch::isOneMember).toList();
    if (isNeeded() && !known.isEmpty()) {
      nextList = timers.schedule(this::list, Limits.IDLE);
      known.stream()
          .filter(MonitoredConnection::isSoundVoter)
          .findFirst()
          .orElse(known.get(0))
          .prober()
          .roster(this::listed);
    }
  }

  /** A refusal does not replace a list that is known. */
  private void listed(MemberRoster next) {
    if (roster != null && next.hasMoreThan(roster)) {
      pace.restart();
    }
    if (roster == null || !next.equals(MemberRoster.UNKNOWN)) {
      roster = next;
    }
    if (pace.isExhausted() && !isWorthATry(candidates())) {
      tryAnother(/* isForNewAddress= */ true);
    }
    onChange.run();
  }

  private void noteGainsAndLosses() {
    Set<Long> before = reached;
    reached = memberIds().collect(Collectors.toSet());
    boolean isChanged = !reached.equals(before);
    if (nextList == null || (isChanged && roster().equals(MemberRoster.UNKNOWN))) {
      list();
    }
    if (!isChanged || !isAnyBalanced()) {
      return;
    }
    if (before.containsAll(reached) && hasMajority()) {
      pace.restartSlowly(); // the member that was lost will not be back at once
    } else {
      pace.restart();
    }
  }

  /** Before the list has come, only a member that fails is a reason to look. */
  private boolean isWorthATry(List<SearchedEndpoint> candidates) {
    if (candidates.isEmpty() || isStranded()) {
      return !candidates.isEmpty();
    }
    return roster != null
        && (!pace.isExhausted()
            || isAnyBalanced()
            || candidates.stream().anyMatch(SearchedEndpoint::hasUntriedAddress));
  }

  private long untilNextTry(List<SearchedEndpoint> candidates) {
    if (pace.isQuick() || candidates.stream().anyMatch(SearchedEndpoint::hasUntriedAddress)) {
      Duration connectTime =
          Collections.max(candidates.stream().map(SearchedEndpoint::connectTime).toList());
      return pace.untilQuickTry(triesInFlight > 0, connectTime.toNanos() * (isStranded() ? 1 : 3));
    }
    return pace.untilSlowTry(isStranded() ? SearchLimits.MAX_STRANDED_PAUSE : Limits.IDLE);
  }

  private void tryAnother(boolean isForNewAddress) {
    List<SearchedEndpoint> candidates = candidates();
    if (candidates.isEmpty() || isStopped) {
      return;
    }
    SearchedEndpoint next = candidates.get(Math.floorMod(turn++, candidates.size()));
    pace.tryStarted(/* counts= */ !isForNewAddress && !next.hasUntriedAddress());
    triesInFlight++;
    next.tryAnother(
        isForNewAddress,
        () -> {
          triesInFlight--;
          onChange.run();
        });
    update();
  }

  /**
   * Returns the endpoints behind which a missing voter may be. Each endpoint that is not connected
   * stands for one of those.
   */
  private List<SearchedEndpoint> candidates() {
    long unconnected =
        endpoints.get().stream().filter(each -> each.connections().isEmpty()).count();
    if (roster().votersAmong(reached) + unconnected >= roster().voters()) {
      return List.of();
    }
    return endpoints.get().stream()
        .filter(this::mayHaveMore)
        .map(SearchedEndpoint.class::cast)
        .toList();
  }

  private boolean mayHaveMore(SearchedEndpoint endpoint) {
    List<MonitoredConnection> connections = endpoint.connections();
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
   * Returns whether the endpoint has led to several voters. One that was replaced does not count,
   * because its successor may have its address.
   */
  public boolean isBalanced(SearchedEndpoint endpoint) {
    return roster().votersAmong(endpoint.shownMembers()) > 1;
  }

  private boolean hasMajority() {
    return 2 * roster().votersAmong(reached) > roster().voters();
  }

  private boolean isStranded() {
    return !hasMajority() && connections().noneMatch(MonitoredConnection::isSoundVoter);
  }

  /** Returns the latest member list, or one that is unknown. */
  public MemberRoster roster() {
    return Objects.requireNonNullElse(roster, MemberRoster.UNKNOWN);
  }

  private Stream<MonitoredConnection> connections() {
    return endpoints.get().stream().flatMap(endpoint -> endpoint.connections().stream());
  }

  private Stream<Long> memberIds() {
    return connections().map(MemberSearch::memberId).filter(id -> id != 0);
  }

  private static long memberId(MonitoredConnection member) {
    return member.connection().member().memberId();
  }

  /** Another connection is of no use at a server without an identity, or a balancer of requests. */
  private static boolean isOneMember(MonitoredConnection member) {
    return memberId(member) != 0 || !member.quorum().canConfirm(); // a learner may name no ID
  }
}
