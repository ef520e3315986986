package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.connect.ConnectFailure;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.connect.EndpointConnector;
import dev.rondo.etcd.balancer.connect.EndpointPool;
import dev.rondo.etcd.balancer.connect.MemberSearch;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberRoster;
import dev.rondo.etcd.balancer.transport.FailureReason;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes one sample of each member that the client is connected to or is trying to reach. */
final class MemberSampler {
  private static final int MAX_NAME = 63;
  private static final int MAX_URL = 200;
  private static final Pattern NO_PLAIN_TEXT = Pattern.compile("[^\\p{L}\\p{N}.:/\\[\\]-]");

  private final MemberSearch search;
  private final List<TrackedMember> known;
  private final Map<String, MemberSample> samples = new LinkedHashMap<>();

  private MemberSampler(MemberSearch search, List<TrackedMember> known) {
    this.search = search;
    this.known = known;
  }

  /**
   * Returns a sample of each member, by {@link MemberSample#key}.
   *
   * @param known the members from the previous call, in the order in which that call returned them
   */
  static Map<String, MemberSample> sample(
      Collection<EndpointConnector> connectors, MemberSearch search, List<TrackedMember> known) {
    var sampler = new MemberSampler(search, known);
    connectors.forEach(connector -> sampler.addConnected(connector.pool()));
    connectors.stream()
        .filter(connector -> !connector.isConnected())
        .forEach(sampler::addUnreachable);
    connectors.stream()
        .map(EndpointConnector::pool)
        .filter(search::missesVoterAt)
        .forEach(sampler::addMissing);
    return sampler.samples;
  }

  private void addConnected(EndpointPool pool) {
    for (ConnectedMember member : pool.members()) {
      MemberHealth health = member.connection().health();
      MemberVerdict verdict = health.reportedVerdict();
      long id = member.report() == null ? 0 : member.report().memberId();
      add(
          new MemberSample(
              describe(id, pool, verdict, health.reason(verdict)), pool.endpoint(), false));
    }
  }

  /**
   * Adds the members that were last seen at an unreachable endpoint, with the endpoint's failure as
   * their reason. If no member is known there, adds the endpoint as a member without an ID.
   */
  private void addUnreachable(EndpointConnector connector) {
    ConnectorStatus status = connector.connectorStatus();
    String reason = status.description().map(EndpointFailure::reason).orElse("still connecting");
    List<Long> ids = absentAt(connector.pool()).map(member -> member.latest().id()).toList();
    for (long id : ids.isEmpty() ? List.of(0L) : ids) {
      addNotConnected(id, connector.pool(), reason, status.lastFailure());
    }
  }

  /**
   * Adds the members that are missing behind a load balancer or another shared address. Which
   * members the client reaches there is a matter of chance. A member therefore counts as missing
   * only if its connection was lost while others stayed open, if it has already been logged as
   * faulty, or if chance no longer explains its absence.
   */
  private void addMissing(EndpointPool pool) {
    Optional<ConnectFailure> failure = pool.searchFailure();
    Stream<Long> lost =
        absentAt(pool)
            .filter(
                member ->
                    member.log().hasOpenWarning() || pool.lossOf(member.latest().id()).isPresent())
            .map(member -> member.latest().id());
    String tries =
        "the client cannot reach it through "
            + pool.endpoint()
            + failure
                .map(why -> ", and a connection attempt failed: " + FailureReason.of(why.status()))
                .orElse("");
    for (long id : Stream.concat(lost, search.overdueVoters(pool).stream()).toList()) {
      Set<Long> listed =
          samples.values().stream().map(MemberSample::id).collect(Collectors.toSet());
      if (search.roster().mayBeFurtherVoter(id, listed)) {
        String loss = pool.lossOf(id).map(why -> FailureReason.of(why.status()) + "; ").orElse("");
        addNotConnected(id, pool, loss + tries, failure);
      }
    }
  }

  private Stream<TrackedMember> absentAt(EndpointPool pool) {
    return known.stream()
        .filter(member -> member.latest().endpoint().equals(pool.endpoint()))
        .filter(member -> member.latest().id() != 0 && !samples.containsKey(member.latest().key()));
  }

  private void addNotConnected(
      long id, EndpointPool pool, String reason, Optional<ConnectFailure> failure) {
    boolean failsHandshake = failure.filter(why -> why.kind().isAboutCertificate()).isPresent();
    add(
        new MemberSample(
            describe(id, pool, MemberVerdict.NOT_CONNECTED, reason),
            pool.endpoint(),
            failsHandshake));
  }

  private void add(MemberSample sample) {
    samples.putIfAbsent(sample.key(), sample);
  }

  private KnownMember describe(long id, EndpointPool pool, MemberVerdict verdict, String reason) {
    MemberRoster roster = search.roster();
    Optional<String> url = search.isBalanced(pool) ? roster.urlOf(id) : Optional.empty();
    return new KnownMember(
        id == 0 ? Optional.empty() : Optional.of(MemberId.of(id)),
        roster.nameOf(id).map(name -> plainText(name, MAX_NAME)),
        url.map(text -> plainText(text, MAX_URL)).orElseGet(pool.endpoint()::toString),
        verdict,
        reason);
  }

  /**
   * Truncates the text, and replaces special characters with underscores. etcd accepts any member
   * name, whereas logs and metrics formats each have their own special characters.
   */
  private static String plainText(String text, int maxLength) {
    return NO_PLAIN_TEXT
        .matcher(text.substring(0, Math.min(text.length(), maxLength)))
        .replaceAll("_");
  }
}
