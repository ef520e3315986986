package dev.rondo.etcd.balancer.cluster;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.probe.MemberReport;
import io.grpc.Status;
import java.util.ArrayList;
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
 * Admits only the members of one cluster. At first that is the cluster with the most members among
 * the endpoints.
 *
 * <p>A restore from a backup can change the cluster ID. The client switches to the new ID when no
 * member is connected, the {@link NewClusterRules} have no objection, and a fresh attempt has shown
 * that no configured endpoint still leads to the old cluster.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class ClusterAdmission {
  private static final Logger log = ConnectionLog.get();

  /** How long the first member waits for the others. A pause of this process costs only one. */
  private static final int VOTE_TICKS = 10;

  /** What keeps one endpoint connected. */
  public interface Connector {
    Endpoint endpoint();

    boolean isConnected();

    /** Returns whether a member is connected that has not reported the loss of its leader. */
    boolean mayHaveLeader();

    /** Returns the rejection, if the last attempt reached a member of another cluster. */
    Optional<ClusterIdMismatchException> rejection();

    /** Starts an attempt to connect, and cancels the one in flight. */
    void connect();

    /** Ends the backoff, if the endpoint could not be reached. */
    void retryNow();
  }

  /** A member that waits for the vote. */
  private record Applicant(
      Endpoint endpoint, MemberReport report, Consumer<@Nullable Status> verdict) {}

  /**
   * The last step before a switch to a new cluster ID.
   *
   * @param untried the configured endpoints that may still lead to the old cluster
   */
  private record FinalCheck(long clusterId, Set<Endpoint> untried) {}

  private final KnownCluster cluster;
  private final ContextTimers timers;
  private final boolean allowsNewCluster;
  private final boolean followsFirst;
  private final Consumer<ClusterChanged> onChange;
  private final List<Applicant> applicants = new ArrayList<>();
  private Map<Endpoint, ? extends Connector> connectors = Map.of();
  private ClusterVote vote = new ClusterVote(Set.of()); // empty unless a vote is under way
  private @Nullable Timer tick;
  private @Nullable FinalCheck finalCheck; // null unless enough endpoints report a new ID

  /**
   * Creates an admission without endpoints.
   *
   * @param allowsNewCluster whether a majority of the endpoints, or the only one, may change to
   *     another cluster
   * @param followsFirst whether any endpoint may do so while no other one is connected
   * @param onChange is called before the first member of another cluster is admitted
   */
  public ClusterAdmission(
      KnownCluster cluster,
      ContextTimers timers,
      boolean allowsNewCluster,
      boolean followsFirst,
      Consumer<ClusterChanged> onChange) {
    this.cluster = cluster;
    this.timers = timers;
    this.allowsNewCluster = allowsNewCluster;
    this.followsFirst = followsFirst;
    this.onChange = onChange;
  }

  /** Handles a new endpoint list, before its new endpoints connect. */
  public void endpointsChanged(Map<Endpoint, ? extends Connector> changed) {
    connectors = changed;
    cluster.endpointsChanged(changed.keySet());
    applicants.removeIf(applicant -> !changed.containsKey(applicant.endpoint()));
    vote = vote.among(changed.keySet());
    Timer.stop(tick);
    if (!vote.isEmpty()) {
      countDown(VOTE_TICKS);
    }
  }

  /**
   * Decides whether a member may be used: at once, or at the end of the vote. A member that does
   * not report its cluster may.
   *
   * @param isAlone false for a member beside others of its endpoint; it cannot change the cluster
   * @param verdict receives why the member may not be used; null if it may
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

  /** Handles the end of an attempt to connect, after which the endpoint has no more to report. */
  public void attemptEnded(Endpoint endpoint) {
    if (finalCheck != null) {
      finalCheck.untried().remove(endpoint);
    }
    if (!vote.isEmpty()) {
      vote.stopWaitingFor(endpoint);
      timers.context().execute(this::count); // once the connector has its new state
    }
  }

  private void startVote() {
    vote = new ClusterVote(connectors.keySet());
    for (Connector connector : connectors.values()) {
      if (connector.isConnected()) {
        vote.stopWaitingFor(connector.endpoint());
      } else {
        connector.retryNow(); // it may have failed only because our own network was not up yet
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
      return notOfTheOthers(report);
    }
    cluster.addWitness(endpoint, report.memberId());
    return null;
  }

  private @Nullable Status admit(Endpoint endpoint, MemberReport report, boolean isAlone) {
    if (report.clusterId() == cluster.id()) {
      finalCheck = null;
      if (report.leaderId() != 0 || !report.hasLeaderInfo()) {
        dropForeignWitnesses();
      }
      cluster.addWitness(endpoint, report.memberId());
      return null;
    }
    if (!isAlone) {
      return mismatch(
          report, "but the members that the client is connected to belong to a different cluster");
    }
    List<? extends Connector> others =
        connectors.values().stream().filter(other -> !other.endpoint().equals(endpoint)).toList();
    recordOtherCluster(endpoint, report.clusterId());
    if (others.stream().anyMatch(Connector::isConnected)) {
      return notOfTheOthers(report);
    }
    Map<Endpoint, Long> agreeing = reporting(report.clusterId());
    agreeing.put(endpoint, report.memberId());
    Optional<String> objection =
        followsFirst ? Optional.empty() : objection(report.clusterId(), agreeing);
    if (objection.isPresent()) {
      String past =
          cluster.witnesses().containsKey(endpoint)
              ? "but this endpoint used to lead to cluster "
              : "but this client uses cluster ";
      return mismatch(report, past + Long.toHexString(cluster.id()) + "; " + objection.get());
    }
    choose(report.clusterId());
    agreeing.forEach(cluster::addWitness);
    others.forEach(Connector::retryNow);
    return null;
  }

  /**
   * Called when the cluster has just responded. An advertised URL that leads elsewhere at the same
   * time has been taken over, so it cannot confirm a restore later. A response from a member
   * without a leader proves no takeover, because that member may be the last to be restored.
   */
  private void dropForeignWitnesses() {
    for (Connector connector : connectors.values()) {
      if (connector.rejection().isPresent()
          && !cluster.origins().configured().contains(connector.endpoint())) {
        recordOtherCluster(connector.endpoint(), connector.rejection().orElseThrow().clusterId());
        cluster.removeWitness(connector.endpoint());
      }
    }
  }

  /**
   * Records that an endpoint leads to another cluster. Records nothing while the old cluster has no
   * leader, because a restore may be under way.
   */
  private void recordOtherCluster(Endpoint endpoint, long otherClusterId) {
    if (connectors.values().stream().anyMatch(Connector::mayHaveLeader)) {
      cluster.ledElsewhere(endpoint, otherClusterId);
    }
  }

  /** Returns the endpoints whose last attempt reached this cluster, each with its member. */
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

  /** Returns why the client must not switch to this cluster yet, and starts the final check. */
  private Optional<String> objection(long clusterId, Map<Endpoint, Long> agreeing) {
    EndpointOrigins origins = cluster.origins();
    Map<Endpoint, Long> witnesses = cluster.witnesses();
    Optional<String> objection =
        new NewClusterRules(
                origins, witnesses, cluster.suspects(clusterId), agreeing, allowsNewCluster)
            .objection();
    if (objection.isPresent()) {
      finalCheck = null;
      return objection;
    }
    List<Endpoint> undecided =
        origins.configured().stream().filter(each -> !agreeing.containsKey(each)).toList();
    if (finalCheck == null || finalCheck.clusterId() != clusterId) {
      finalCheck = new FinalCheck(clusterId, new HashSet<>(undecided));
      tryAgain(undecided);
    }
    List<Endpoint> untried = undecided.stream().filter(finalCheck.untried()::contains).toList();
    return untried.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "before it switches, the client checks whether the old cluster still answers at "
                + untried);
  }

  /**
   * An earlier attempt may have failed only because the client's own network was down. An endpoint
   * without a connector is a fallback, which the discovery adds while nothing is connected.
   */
  private void tryAgain(List<Endpoint> endpoints) {
    endpoints.stream().map(connectors::get).filter(Objects::nonNull).forEach(Connector::connect);
  }

  private static Status notOfTheOthers(MemberReport report) {
    return mismatch(report, "but the other endpoints lead to a different cluster");
  }

  private static Status mismatch(MemberReport report, String why) {
    return Status.FAILED_PRECONDITION
        .withDescription(Code.CLUSTER_ID_MISMATCH.text())
        .withCause(new ClusterIdMismatchException(report, why));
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

  /** Ends a vote without a result. */
  public void stop() {
    endVote();
    applicants.clear();
  }
}
