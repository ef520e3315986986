package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether enough endpoints report a new cluster ID for the client to switch to that
 * cluster. A new ID can mean that the cluster was restored from a backup, but also that an address
 * leads to an unrelated cluster. See {@code docs/decisions/restore.md}.
 *
 * <p>After a restore, the new ID appears at endpoints that used to lead to the old cluster. Such an
 * endpoint is called a <i>known endpoint</i>. Any other endpoint may have led to an unrelated
 * cluster all along.
 *
 * <p>The rules apply to the {@linkplain #deciding deciding endpoints}, which are either the
 * configured endpoints or the URLs from the member list:
 *
 * <ul>
 *   <li>By default, every deciding endpoint must report the new ID, so an endpoint that is down
 *       delays the switch. In addition, at least two members must report the new ID.
 *   <li>With {@code allowNewCluster(true)}, a majority of the members at the deciding endpoints is
 *       sufficient, even if that is a single member. The client also takes a second count, among
 *       only the deciding endpoints that are known. At least half of their members must report the
 *       new ID, so that the other endpoints cannot cause a switch by themselves.
 *   <li>If no deciding endpoint is a known endpoint, and the endpoints come from DNS SRV records,
 *       the client switches only with {@code allowNewCluster(true)}.
 *   <li>The jetcd bridge has no such setting, so it only requires that every deciding endpoint
 *       reports the new ID.
 * </ul>
 *
 * @param origins the configured endpoints, and the endpoints from the member list
 * @param knownEndpoints the endpoints that have led to the old cluster, each with the ID of the
 *     member that it reached
 * @param suspects the endpoints that {@linkplain KnownCluster#suspects probably lead to an
 *     unrelated cluster}. A suspect does not count towards the two members that are required by
 *     default, unless it is a configured endpoint.
 * @param agreeing the endpoints that report the new cluster ID, each with the ID of the member that
 *     it reaches
 */
public record NewClusterRules(
    EndpointOrigins origins,
    Map<Endpoint, Long> knownEndpoints,
    Set<Endpoint> suspects,
    Map<Endpoint, Long> agreeing,
    Requirement requirement) {
  /** Which endpoints must report a new cluster ID. */
  public enum Requirement {
    /** The default. */
    ALL_AND_TWO_MEMBERS,
    /** The rule of the jetcd bridge. */
    ALL,
    /** The rule of {@code allowNewCluster(true)}. */
    MAJORITY
  }

  /** Returns why the client must not switch yet, or empty if enough endpoints report the new ID. */
  Optional<String> objection() {
    List<Endpoint> deciding = deciding();
    List<Endpoint> decidingAndKnown =
        deciding.stream().filter(knownEndpoints::containsKey).toList();
    // Only DNS needs a known endpoint here. If the application itself has removed all known
    // endpoints from its
    // endpoint list, it has deliberately chosen the remaining endpoints.
    if (decidingAndKnown.isEmpty() && origins.isFromDns() && isStrict()) {
      return Optional.of(
          "the client does not switch, because none of the SRV targets has led to the old cluster;"
              + " set allowNewCluster(true) to let DNS choose another cluster");
    }
    return shortfall(deciding)
        .or(() -> shortfallOfKnown(decidingAndKnown))
        .or(() -> singleMember(deciding));
  }

  private boolean isStrict() {
    return requirement == Requirement.ALL_AND_TWO_MEMBERS;
  }

  /**
   * Returns the endpoints whose reports decide about the switch.
   *
   * <p>If the client follows the member list, these are normally the URLs that the members
   * advertise, because the configured endpoints may have been retired long ago. But an advertised
   * URL, such as {@code http://localhost:2379}, might lead somewhere else on the client's network.
   * So unless at least one advertised URL has led to the old cluster, the configured endpoints
   * decide.
   */
  private List<Endpoint> deciding() {
    return origins.advertised().stream().anyMatch(knownEndpoints::containsKey)
        ? origins.advertised()
        : origins.configured();
  }

  private Optional<String> shortfall(List<Endpoint> voters) {
    List<Endpoint> missing = missing(voters);
    boolean isMajority = requirement == Requirement.MAJORITY;
    boolean isEnough = isMajority ? margin(voters) > 0 : missing.isEmpty();
    return isEnough
        ? Optional.empty()
        : Optional.of(
            "the client switches once %s endpoints report the new cluster ID; still missing: %s"
                .formatted(isMajority ? "most" : "all", missing));
  }

  /**
   * Returns an objection unless at least half of the members at the given known endpoints report
   * the new ID. This keeps endpoints that have always led to an unrelated cluster from outvoting
   * the known endpoints.
   */
  private Optional<String> shortfallOfKnown(List<Endpoint> voters) {
    return margin(voters) >= 0
        ? Optional.empty()
        : Optional.of(
            "the client switches once at least half of the endpoints that have led to the old"
                + " cluster report the new cluster ID; still missing: "
                + missing(voters));
  }

  /**
   * Returns the number of members at the given endpoints that report the new ID, minus the number
   * of all other members at those endpoints. A member that is down counts against the new ID.
   *
   * @param voters the endpoints to count; the name has nothing to do with Raft's voting members
   */
  private long margin(List<Endpoint> voters) {
    List<Endpoint> inFavour = voters.stream().filter(agreeing::containsKey).toList();
    return countMembers(inFavour, agreeing) - countMembers(missing(voters), knownEndpoints);
  }

  private List<Endpoint> missing(List<Endpoint> voters) {
    return voters.stream().filter(each -> !agreeing.containsKey(each)).toList();
  }

  /**
   * Returns an objection if only one member reports the new ID and the rules require two. A second
   * member is required because an unrelated cluster can take over a single address by accident.
   *
   * <p>The second member's endpoint does not have to be a known endpoint. The client may have
   * reached only one member before the restore, or the hosts may have been restored one by one.
   */
  private Optional<String> singleMember(List<Endpoint> deciding) {
    List<Endpoint> trusted =
        agreeing.keySet().stream()
            .filter(
                each ->
                    knownEndpoints.containsKey(each)
                        || origins.configured().contains(each)
                        || (deciding.contains(each) && !suspects.contains(each)))
            .toList();
    if (!isStrict() || countMembers(trusted, agreeing) > 1) {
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

  /**
   * Counts the distinct members at these endpoints, so a member with several URLs counts once. Each
   * endpoint whose member ID is unknown counts as a separate member.
   */
  private static long countMembers(Collection<Endpoint> endpoints, Map<Endpoint, Long> memberIds) {
    List<Long> ids = endpoints.stream().map(each -> memberIds.getOrDefault(each, 0L)).toList();
    return ids.stream().filter(id -> id == 0).count()
        + ids.stream().filter(id -> id != 0).distinct().count();
  }
}
