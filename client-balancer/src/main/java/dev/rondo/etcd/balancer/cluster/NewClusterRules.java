package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether enough endpoints report a new cluster ID for the client to switch to it.
 *
 * <p>A restore from a backup changes the ID at addresses that used to lead to the old cluster. Such
 * an address is a <i>witness</i>. Any other endpoint may have led to a foreign cluster all along,
 * so it can delay a switch, but cannot cause one.
 *
 * @param witnesses the endpoints that have led to the old cluster, with the member that each
 *     reached
 * @param suspects the endpoints that {@linkplain KnownCluster#suspects may lead to a foreign
 *     cluster}
 * @param agreeing the endpoints that report the new ID, with the member that each reaches
 * @param allowsNewCluster whether a majority is enough, or a single member
 */
record NewClusterRules(
    EndpointOrigins origins,
    Map<Endpoint, Long> witnesses,
    Set<Endpoint> suspects,
    Map<Endpoint, Long> agreeing,
    boolean allowsNewCluster) {

  /** Returns why the client must not switch yet, or nothing if enough endpoints agree. */
  Optional<String> objection() {
    List<Endpoint> deciding = deciding();
    List<Endpoint> decidingWitnesses = deciding.stream().filter(witnesses::containsKey).toList();
    // An application that has removed all witnesses from its own list has chosen the others.
    if (decidingWitnesses.isEmpty() && origins.isFromDns() && !allowsNewCluster) {
      return Optional.of(
          "the client does not switch, because none of the SRV targets has led to the old cluster;"
              + " set allowNewCluster(true) to let DNS choose another cluster");
    }
    return shortfall(deciding)
        .or(() -> witnessShortfall(decidingWitnesses))
        .or(() -> singleMember(deciding));
  }

  /**
   * The member list replaces the configured endpoints, which may have been retired long ago. But
   * the members may advertise URLs that do not lead to them from where this client runs.
   */
  private List<Endpoint> deciding() {
    return origins.advertised().stream().anyMatch(witnesses::containsKey)
        ? origins.advertised()
        : origins.configured();
  }

  private Optional<String> shortfall(List<Endpoint> voters) {
    List<Endpoint> missing = missing(voters);
    boolean isEnough = allowsNewCluster ? margin(voters) > 0 : missing.isEmpty();
    return isEnough
        ? Optional.empty()
        : Optional.of(
            "the client switches once %s endpoints report the new cluster ID; still missing: %s"
                .formatted(allowsNewCluster ? "most" : "all", missing));
  }

  /** Keeps a majority of endpoints that were always foreign from outvoting the witnesses. */
  private Optional<String> witnessShortfall(List<Endpoint> voters) {
    return margin(voters) >= 0
        ? Optional.empty()
        : Optional.of(
            "the client switches once at least half of the endpoints that have led to the old"
                + " cluster report the new cluster ID; still missing: "
                + missing(voters));
  }

  /** Returns how many more members report the new ID than do not. */
  private long margin(List<Endpoint> voters) {
    List<Endpoint> inFavour = voters.stream().filter(agreeing::containsKey).toList();
    return countMembers(inFavour, agreeing) - countMembers(missing(voters), witnesses);
  }

  private List<Endpoint> missing(List<Endpoint> voters) {
    return voters.stream().filter(each -> !agreeing.containsKey(each)).toList();
  }

  /**
   * A foreign cluster can take over a single address by accident, so a second member must agree.
   * That member need not be behind a witness, because the client may have reached only one member
   * before the restore, or the hosts may have been restored one by one.
   */
  private Optional<String> singleMember(List<Endpoint> deciding) {
    List<Endpoint> trusted =
        agreeing.keySet().stream()
            .filter(
                each ->
                    witnesses.containsKey(each)
                        || origins.configured().contains(each)
                        || (deciding.contains(each) && !suspects.contains(each)))
            .toList();
    if (allowsNewCluster || countMembers(trusted, agreeing) > 1) {
      return Optional.empty();
    }
    String ignored =
        trusted.size() < agreeing.size()
            ? " (advertised URLs that may belong to a foreign cluster do not count)"
            : "";
    return Optional.of(
        "the client does not switch, because only one member reports the new cluster ID"
            + ignored
            + "; set allowNewCluster(true) if one member should be enough");
  }

  /** Counts a member with several URLs once. An endpoint whose member is unknown counts as one. */
  private static long countMembers(Collection<Endpoint> endpoints, Map<Endpoint, Long> memberIds) {
    List<Long> ids = endpoints.stream().map(each -> memberIds.getOrDefault(each, 0L)).toList();
    return ids.stream().filter(id -> id == 0).count()
        + ids.stream().filter(id -> id != 0).distinct().count();
  }
}
