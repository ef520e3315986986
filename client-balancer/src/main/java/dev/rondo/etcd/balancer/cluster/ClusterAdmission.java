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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Admits only the members of one cluster. At first that is the cluster with the most members among
 * the endpoints. Later it changes only if all endpoints report another one, as after a restore from
 * a backup, because a single address may have been taken over by another cluster. If the connection
 * follows the member list, the endpoints in that list are enough: the others may have been retired
 * long ago.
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

    /** Returns whether the last attempt reached a member of this cluster and rejected it. */
    boolean hasRefused(long clusterId);

    /** Ends the backoff, if the endpoint could not be reached. */
    void retryNow();
  }

  /** A member that waits for the vote. */
  private record Applicant(Endpoint endpoint, long clusterId, Consumer<@Nullable Status> verdict) {}

  private final KnownCluster cluster;
  private final ContextTimers timers;
  private final boolean allowsNewCluster;
  private final boolean followsFirst;
  private final Consumer<ClusterChanged> onChange;
  private final List<Applicant> applicants = new ArrayList<>();
  private Map<Endpoint, ? extends Connector> connectors = Map.of();
  private ClusterVote vote = new ClusterVote(Set.of()); // empty unless a vote is under way
  private @Nullable Timer tick;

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
      verdict.accept(admit(endpoint, report.clusterId(), isAlone));
    } else {
      if (vote.isEmpty()) {
        startVote();
      }
      vote.add(endpoint, report);
      applicants.add(new Applicant(endpoint, report.clusterId(), verdict));
      count();
    }
  }

  /** Handles the end of an attempt to connect, after which the endpoint has no more to report. */
  public void attemptEnded(Endpoint endpoint) {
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
      applicant.verdict().accept(verdictOfVote(applicant.clusterId()));
    }
  }

  private @Nullable Status verdictOfVote(long clusterId) {
    if (!cluster.isChosen()) {
      return mismatch(
          clusterId,
          "and no cluster has more members among the endpoints than the others;"
              + " remove the endpoints of the wrong one");
    }
    return clusterId == cluster.id() ? null : notOfTheOthers(clusterId);
  }

  private @Nullable Status admit(Endpoint endpoint, long clusterId, boolean isAlone) {
    if (clusterId == cluster.id()) {
      return null;
    }
    if (!isAlone) {
      return mismatch(clusterId, "which is not the cluster of the members that are connected");
    }
    List<? extends Connector> others =
        connectors.values().stream().filter(other -> !other.endpoint().equals(endpoint)).toList();
    if (others.stream().anyMatch(Connector::isConnected)) {
      return notOfTheOthers(clusterId);
    }
    if (followsFirst) {
      log.warn(
          "{} belongs to another cluster now, as after a restore from a backup; going on with it",
          endpoint);
    } else {
      String objection = objection(endpoint, clusterId);
      if (objection != null) {
        return mismatch(
            clusterId, "and no longer one of " + Long.toHexString(cluster.id()) + "; " + objection);
      }
    }
    choose(clusterId);
    others.forEach(Connector::retryNow);
    return null;
  }

  /** Returns why an endpoint may not change to this cluster yet; null if it may. */
  private @Nullable String objection(Endpoint reporter, long clusterId) {
    List<Endpoint> agreeing =
        connectors.values().stream()
            .filter(each -> each.endpoint().equals(reporter) || each.hasRefused(clusterId))
            .map(Connector::endpoint)
            .toList();
    List<Endpoint> deciding =
        connectors.keySet().stream().filter(each -> !cluster.isFallback(each)).toList();
    List<Endpoint> missing = deciding.stream().filter(each -> !agreeing.contains(each)).toList();
    if (allowsNewCluster) {
      return 2 * missing.size() < deciding.size()
          ? null
          : "it is accepted once most endpoints report it; still missing: " + missing;
    }
    if (!missing.isEmpty()) {
      return "it is accepted once all endpoints report it; still missing: " + missing;
    }
    return agreeing.size() > 1 ? null : "allowNewCluster lets a single endpoint change its cluster";
  }

  private static Status notOfTheOthers(long clusterId) {
    return mismatch(clusterId, "which is not the cluster of the other endpoints");
  }

  private static Status mismatch(long clusterId, String why) {
    return Status.FAILED_PRECONDITION
        .withDescription(Code.CLUSTER_ID_MISMATCH.text())
        .withCause(new ClusterIdMismatchException(clusterId, why));
  }

  private void choose(long clusterId) {
    endVote();
    long before = cluster.id();
    cluster.choose(clusterId);
    if (before != 0 && before != clusterId) {
      log.info(
          "the endpoints belong to cluster {} now, no longer to {}",
          Long.toHexString(clusterId),
          Long.toHexString(before));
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
