package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which etcd cluster the client uses, and rejects members of any other cluster.
 *
 * <p>At startup, the client holds a {@linkplain ClusterVote vote}: it briefly waits for the
 * endpoints to report their cluster IDs, and chooses the cluster with the most members among them.
 *
 * <p>Later, a restore from a backup can change the cluster ID. The client switches to a new ID when
 * all of these conditions hold:
 *
 * <ul>
 *   <li>No endpoint is still connected to the old cluster.
 *   <li>Enough endpoints report the new ID, as defined by {@link NewClusterRules}.
 *   <li>Each configured endpoint that does not report the new ID has been tried once more, and has
 *       not reached the old cluster.
 * </ul>
 *
 * <p>A member that the client has reached without a current answer from DNS never causes a switch,
 * and prevents one only while it is connected; see {@link #checkAtLastKnownAddress}. If DNS fails
 * during the final check, that check tries the last known addresses, which can take a connect
 * timeout.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class ClusterAdmission {
  private static final Logger log = ConnectionLog.get();

  /**
   * How long the vote waits for the other endpoints after the first member has reported, in ticks.
   * The wait is counted tick by tick, so that a process pause, such as a long garbage collection,
   * uses up only one tick and not the whole wait.
   */
  private static final int VOTE_TICKS = 10;

  /**
   * How many connection attempts in a row must reach the new cluster before the client switches, if
   * the endpoint is an L7 load balancer that may have backends in both clusters.
   */
  private static final int ATTEMPTS_AT_SHARED_ENDPOINT = 10;

  /** The object that keeps one endpoint connected, reduced to the methods that this class needs. */
  public interface Connector {
    Endpoint endpoint();

    boolean isConnected();

    /**
     * Returns whether the endpoint is connected to a member that may have a leader, that is, a
     * member that has not reported losing its leader. A member at a last known address does not
     * count until DNS has confirmed that address.
     */
    boolean mayHaveLeader();

    /**
     * Returns the mismatch if the endpoint is disconnected because its last connection attempt
     * reached a member of another cluster, at a current address of the host. Otherwise returns
     * empty.
     */
    Optional<ClusterIdMismatchException> rejection();

    /** Starts a new connection attempt, and cancels any attempt that is in progress. */
    void connect();

    /** Connects immediately if the endpoint is waiting in a backoff after a failed attempt. */
    void retryNow();
  }

  /**
   * A member that has reported its cluster ID, and is waiting for the vote to admit or reject it.
   */
  private record Applicant(
      Endpoint endpoint, MemberReport report, Consumer<@Nullable Status> verdict) {}

  /**
   * The state of the last step before the client switches to a new cluster ID. In this step, the
   * client tries the remaining configured endpoints once more, to see whether the old cluster still
   * answers there.
   *
   * @param clusterId the new cluster ID
   * @param startedAt when this step began, in the scheduler's nanoseconds
   * @param untried the configured endpoints whose connection attempt has not finished yet, and
   *     which may therefore still lead to the old cluster
   */
  private record FinalCheck(long clusterId, long startedAt, Set<Endpoint> untried) {}

  private final KnownCluster cluster;
  private final ContextTimers timers;
  private final NewClusterRules.Requirement requirement;
  private final Consumer<ClusterChanged> onChange;
  private final List<Applicant> applicants = new ArrayList<>();

  // The endpoints that have led to two clusters on one connection, each with the number of
  // consecutive connection attempts that have reached another cluster than the client's.
  private final Map<Endpoint, Integer> sharedEndpoints = new HashMap<>();
  private Map<Endpoint, ? extends Connector> connectors = Map.of();
  private ClusterVote vote = new ClusterVote(Set.of()); // empty unless a vote is in progress
  private @Nullable Timer tick;
  private @Nullable FinalCheck finalCheck; // null unless enough endpoints report a new ID

  /**
   * Creates an instance that has no endpoints until {@link #endpointsChanged} is called.
   *
   * @param requirement which endpoints must report a new cluster ID before the client switches
   * @param onChange is called when the client switches to another cluster, before the first member
   *     of that cluster is admitted
   */
  public ClusterAdmission(
      KnownCluster cluster,
      ContextTimers timers,
      NewClusterRules.Requirement requirement,
      Consumer<ClusterChanged> onChange) {
    this.cluster = cluster;
    this.timers = timers;
    this.requirement = requirement;
    this.onChange = onChange;
  }

  /** Handles a change of the endpoint list. Must be called before the added endpoints connect. */
  public void endpointsChanged(Map<Endpoint, ? extends Connector> changed) {
    connectors = changed;
    cluster.endpointsChanged(changed.keySet());
    applicants.removeIf(applicant -> !changed.containsKey(applicant.endpoint()));
    sharedEndpoints.keySet().retainAll(changed.keySet());
    vote = vote.among(changed.keySet());
    Timer.stop(tick);
    if (!vote.isEmpty()) {
      countDown(VOTE_TICKS);
    }
  }

  /**
   * Decides whether the client may use a member, based on the cluster ID in the member's report.
   * The decision is immediate if a cluster has already been chosen, and otherwise comes at the end
   * of the vote. A member that reports no cluster ID is always admitted.
   *
   * @param isAlone whether the connection to this member is the endpoint's only connection. An
   *     endpoint can have several connections, one for each member behind a load balancer. If this
   *     is false, the member cannot make the client switch clusters: the member is rejected unless
   *     it belongs to the client's cluster.
   * @param verdict receives null if the member is admitted, and otherwise the reason for the
   *     rejection
   */
  public void check(
      Endpoint endpoint, MemberReport report, boolean isAlone, Consumer<@Nullable Status> verdict) {
    if (report.clusterId() == 0) {
      verdict.accept(null);
    } else if (cluster.isChosen()) {
      verdict.accept(admit(endpoint, report, isAlone));
    } else {
      if (vote.isEmpty()) {
        startVote();
      }
      vote.add(endpoint, report);
      applicants.add(new Applicant(endpoint, report, verdict));
      count();
    }
  }

  /**
   * Decides whether the client may use a member at a last known address of the endpoint's host. The
   * address may have been reassigned, so another cluster ID there is no evidence of a restore. The
   * member is rejected unless it belongs to the chosen cluster, whatever the settings allow. An
   * admitted member is not recorded as evidence either, because DNS may lead elsewhere by now.
   *
   * @return null if the member is admitted, and otherwise the reason for the rejection
   */
  public @Nullable Status checkAtLastKnownAddress(MemberReport report) {
    if (cluster.isChosen() && report.clusterId() == cluster.id()) {
      finalCheck = null;
      return null;
    }
    String why =
        "but this client uses cluster "
            + Long.toHexString(cluster.id())
            + "; the last known address of the host may have been reassigned";
    return mismatch(new ClusterIdMismatchException(report, why, /* isAtLastKnownAddress= */ true));
  }

  /**
   * Handles the end of a connection attempt, whether it succeeded or failed. The vote, and the
   * final check before a switch to a new cluster ID, stop waiting for this endpoint.
   *
   * @param lookupStartedAt when the attempt's host lookup started. The final check keeps waiting if
   *     the lookup is older than the check, because the client's network may have been down then.
   */
  public void attemptEnded(Endpoint endpoint, long lookupStartedAt) {
    if (finalCheck != null && lookupStartedAt - finalCheck.startedAt() >= 0) {
      finalCheck.untried().remove(endpoint);
    }
    if (!vote.isEmpty()) {
      vote.stopWaitingFor(endpoint);
      timers.context().execute(this::count); // deferred until the connector has updated its state
    }
  }

  /** Records that two clusters have responded on one connection to this endpoint. */
  public void mayLeadToSeveralClusters(Endpoint endpoint) {
    sharedEndpoints.put(endpoint, 0);
  }

  /** Returns whether the final check before a switch is waiting for an attempt at this endpoint. */
  public boolean isCheckingAgain(Endpoint endpoint) {
    return finalCheck != null && finalCheck.untried().contains(endpoint);
  }

  private void startVote() {
    vote = new ClusterVote(connectors.keySet());
    for (Connector connector : connectors.values()) {
      if (connector.isConnected()) {
        vote.stopWaitingFor(connector.endpoint());
      } else {
        connector.retryNow(); // it may have failed only because the client's network was down
      }
    }
    countDown(VOTE_TICKS);
  }

  private void countDown(int ticks) {
    if (ticks > 0) {
      tick = timers.schedule(() -> countDown(ticks - 1), TICK);
    } else {
      vote.stopWaiting();
      count();
    }
  }

  private void count() {
    vote.winner().ifPresent(this::choose);
    if (vote.isWaiting()) {
      return;
    }
    List<Applicant> decided = List.copyOf(applicants);
    applicants.clear();
    for (Applicant applicant : decided) {
      applicant.verdict().accept(verdictOfVote(applicant.endpoint(), applicant.report()));
    }
  }

  private @Nullable Status verdictOfVote(Endpoint endpoint, MemberReport report) {
    if (!cluster.isChosen()) {
      return mismatch(
          report,
          "but the endpoints lead to several clusters, and no cluster has more members among them"
              + " than the others; remove the endpoints of the wrong cluster");
    }
    if (report.clusterId() != cluster.id()) {
      return mismatchWithOtherEndpoints(report);
    }
    cluster.addKnownEndpoint(endpoint, report.memberId());
    return null;
  }

  private @Nullable Status admit(Endpoint endpoint, MemberReport report, boolean isAlone) {
    sharedEndpoints.computeIfPresent(
        endpoint, (shared, attempts) -> report.clusterId() == cluster.id() ? 0 : attempts + 1);
    if (report.clusterId() == cluster.id()) {
      finalCheck = null;
      if (report.leaderId() != 0 || !report.hasLeaderInfo()) {
        dropTakenOverEndpoints();
      }
      cluster.addKnownEndpoint(endpoint, report.memberId());
      return null;
    }
    if (!isAlone) {
      return mismatch(
          report,
          "but the members that the client is connected to belong to a different cluster; check"
              + " where the endpoints lead");
    }
    List<? extends Connector> others =
        connectors.values().stream().filter(other -> !other.endpoint().equals(endpoint)).toList();
    recordOtherCluster(endpoint, report.clusterId());
    if (others.stream().anyMatch(Connector::isConnected)) {
      return mismatchWithOtherEndpoints(report);
    }
    Map<Endpoint, Long> agreeing = reporting(report.clusterId());
    agreeing.put(endpoint, report.memberId());
    Optional<String> objection = objection(report.clusterId(), agreeing);
    if (objection.isPresent()) {
      String past =
          cluster.knownEndpoints().containsKey(endpoint)
              ? "but this endpoint used to lead to cluster "
              : "but this client uses cluster ";
      return mismatch(report, past + Long.toHexString(cluster.id()) + "; " + objection.get());
    }
    choose(report.clusterId());
    agreeing.forEach(cluster::addKnownEndpoint);
    others.forEach(Connector::retryNow);
    return null;
  }

  /**
   * Distrusts the URLs from the member list that currently lead to another cluster. Endpoints that
   * the application has configured are exempt.
   *
   * <p>This is called when a member of the client's cluster has just responded. If a URL leads to
   * another cluster at the same time, two clusters are running side by side, so the other cluster
   * has presumably taken over that URL. The client then stops counting the URL as a <i>known
   * endpoint</i>, that is, as an endpoint that has led to the client's cluster. Otherwise, during a
   * later outage, the {@link NewClusterRules} could take the other cluster's ID at that URL as
   * evidence of a restore.
   *
   * <p>The caller skips this method if the responding member reports that it has no leader. A
   * restore may then be in progress, and that member may simply be the last to be restored.
   */
  private void dropTakenOverEndpoints() {
    for (Connector connector : connectors.values()) {
      if (connector.rejection().isPresent()
          && !cluster.origins().configured().contains(connector.endpoint())) {
        recordOtherCluster(connector.endpoint(), connector.rejection().orElseThrow().clusterId());
        cluster.removeKnownEndpoint(connector.endpoint());
      }
    }
  }

  /**
   * Records that an endpoint leads to another cluster while the client's cluster is still working.
   * Records nothing if no connected member has a leader, because the other cluster ID may then come
   * from a restore that is in progress.
   */
  private void recordOtherCluster(Endpoint endpoint, long otherClusterId) {
    if (connectors.values().stream().anyMatch(Connector::mayHaveLeader)) {
      cluster.recordForeignEndpoint(endpoint, otherClusterId);
    }
  }

  /**
   * Returns the endpoints that were last rejected for reporting the given cluster ID, each with the
   * ID of the member that it reached.
   */
  private Map<Endpoint, Long> reporting(long clusterId) {
    Map<Endpoint, Long> members = new LinkedHashMap<>();
    for (Connector connector : connectors.values()) {
      connector
          .rejection()
          .filter(rejection -> rejection.clusterId() == clusterId)
          .ifPresent(rejection -> members.put(connector.endpoint(), rejection.memberId()));
    }
    return members;
  }

  /**
   * Returns why the client must not switch to the given cluster yet, or empty if it may switch. As
   * soon as enough endpoints report the new ID, this method also starts the {@link FinalCheck}, and
   * objects until that check has finished.
   *
   * @param agreeing the endpoints that report the new cluster ID, each with its member ID
   */
  private Optional<String> objection(long clusterId, Map<Endpoint, Long> agreeing) {
    EndpointOrigins origins = cluster.origins();
    Map<Endpoint, Long> knownEndpoints = cluster.knownEndpoints();
    Optional<String> objection =
        new NewClusterRules(
                origins, knownEndpoints, cluster.suspects(clusterId), agreeing, requirement)
            .objection()
            .or(() -> sharedEndpointObjection(agreeing.keySet()));
    if (objection.isPresent()) {
      finalCheck = null;
      return objection;
    }
    List<Endpoint> undecided =
        origins.configured().stream().filter(each -> !agreeing.containsKey(each)).toList();
    if (finalCheck == null || finalCheck.clusterId() != clusterId) {
      finalCheck =
          new FinalCheck(clusterId, timers.scheduler().nanoTime(), new HashSet<>(undecided));
      tryAgain(undecided);
    }
    List<Endpoint> untried = undecided.stream().filter(finalCheck.untried()::contains).toList();
    return untried.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "before it switches, the client checks whether the old cluster still answers at "
                + untried);
  }

  private Optional<String> sharedEndpointObjection(Set<Endpoint> agreeing) {
    return agreeing.stream()
        .filter(sharedEndpoints::containsKey)
        .filter(each -> sharedEndpoints.getOrDefault(each, 0) < ATTEMPTS_AT_SHARED_ENDPOINT)
        .findFirst()
        .map(each -> "before it switches, the client checks whether " + each + " leads to both");
  }

  /**
   * Starts a new connection attempt to each endpoint, because an earlier attempt may have failed
   * only because the client's own network was down.
   *
   * <p>The caller passes configured endpoints. A configured endpoint has no connector if it is a
   * {@linkplain EndpointOrigins fallback endpoint} that is not in use, and this method then skips
   * it. The client still tries that endpoint soon: this method runs only while no endpoint is
   * connected, and endpoint discovery then activates the fallback endpoints.
   */
  private void tryAgain(List<Endpoint> endpoints) {
    endpoints.stream().map(connectors::get).filter(Objects::nonNull).forEach(Connector::connect);
  }

  private static Status mismatchWithOtherEndpoints(MemberReport report) {
    return mismatch(
        report,
        "but the other endpoints lead to a different cluster; check where the endpoints lead");
  }

  private static Status mismatch(MemberReport report, String why) {
    return mismatch(new ClusterIdMismatchException(report, why, /* isAtLastKnownAddress= */ false));
  }

  private static Status mismatch(ClusterIdMismatchException cause) {
    return Status.FAILED_PRECONDITION
        .withDescription(Code.CLUSTER_ID_MISMATCH.text())
        .withCause(cause);
  }

  private void choose(long clusterId) {
    endVote();
    finalCheck = null;
    long before = cluster.id();
    cluster.choose(clusterId);
    if (before != 0 && before != clusterId) {
      log.warn(
          "the endpoint list belongs to another cluster now, and the client has switched from"
              + " cluster {} to {}. Unless you have restored a backup or replaced the endpoints,"
              + " check where they lead",
          Long.toHexString(before),
          Long.toHexString(clusterId));
      onChange.accept(new ClusterChanged(before, clusterId));
    }
  }

  private void endVote() {
    Timer.stop(tick);
    vote = new ClusterVote(Set.of());
  }

  /** Abandons any vote that is in progress. The members that are waiting for it get no decision. */
  public void stop() {
    endVote();
    applicants.clear();
  }
}
