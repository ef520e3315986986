package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.internal.SizeText;
import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the cluster's member list, and extracts the endpoints of the voting members from it.
 * Supports one request at a time.
 */
final class MemberLookup {
  private static final Logger log = ConnectionLog.get();
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final AdvertisedUrls urls;
  private final KnownCluster cluster;
  private volatile List<String> reported = List.of(); // the problems of the previous list
  private volatile boolean isIdRequired; // once a list had a cluster ID; etcd's proxy may omit it

  MemberLookup(AdvertisedUrls urls, KnownCluster cluster) {
    this.urls = urls;
    this.cluster = cluster;
  }

  /** Requests the member list. Cancelling the future cancels the call. */
  CompletableFuture<MemberListResponse> fetch(Calls calls) {
    return calls
        .async()
        .with(calls.settings().with(call -> call.timeout(TIMEOUT).background(true)))
        .call(
            Rpcs.Cluster.LIST.limitedTo(ProbeLimits.MAX_RESPONSE_BYTES),
            Rpcs.Cluster.LINEARIZABLE_LIST_REQUEST,
            answer -> answer);
  }

  /** Returns whether a lookup will probably keep failing like this until somebody intervenes. */
  static boolean isLasting(@Nullable Throwable failure) {
    return failure instanceof EtcdException known
        ? known.code() == Code.PERMISSION_DENIED || known.code() == Code.RESPONSE_TOO_LARGE
        : !(failure instanceof CancellationException);
  }

  /**
   * Returns why a lookup has failed. An oversized response gets its own text, because the usual
   * advice for {@code RESPONSE_TOO_LARGE} would not help here.
   */
  static String reason(@Nullable Throwable failure) {
    if (failure instanceof EtcdException known && known.code() == Code.RESPONSE_TOO_LARGE) {
      return "the member list is larger than %s, which indicates a broken server or proxy"
              .formatted(SizeText.of(ProbeLimits.MAX_RESPONSE_BYTES))
          + "; check where the endpoints lead";
    }
    return String.valueOf(failure == null ? null : failure.getMessage());
  }

  /**
   * Returns the usable endpoints of the voting members that have been started. The list is never
   * empty. A URL that cannot be mapped or parsed is skipped, with a warning.
   *
   * @throws RuntimeException if there is no usable endpoint, or if the response is from another
   *     cluster
   */
  List<Endpoint> endpoints(MemberListResponse answer) {
    long seen = answer.getHeader().getClusterId();
    long known = cluster.id();
    if (known != 0 && seen != known && (seen != 0 || isIdRequired)) {
      throw new IllegalStateException(
          "a member of another cluster answered (cluster ID "
              + Long.toHexString(seen)
              + " instead of "
              + Long.toHexString(known)
              + "); check where the endpoints lead");
    }
    List<String> problems = new ArrayList<>();
    List<Endpoint> endpoints =
        urls.endpoints(
            answer.getMembersList().stream()
                .filter(member -> !member.getIsLearner() && !member.getName().isEmpty())
                .map(Member::getClientURLsList)
                .flatMap(List::stream)
                .toList(),
            problems::add);
    for (String problem : problems) {
      if (!reported.contains(problem)) {
        log.warn(
            "ignoring an advertised URL of a member: {}. Check the member's"
                + " --advertise-client-urls, or MemberSync.Builder.mapping(...)",
            problem);
      }
    }
    reported = problems;
    if (endpoints.isEmpty()) {
      throw new IllegalStateException(
          "no started voting member has a URL that can be used with "
              + urls.scheme()
              + "; the members advertise "
              + answer.getMembersList().stream()
                  .flatMap(member -> member.getClientURLsList().stream())
                  .map(UrlText::quoted)
                  .toList()
              + (problems.isEmpty() ? "" : " (" + problems.get(0) + ")")
              + ". Check their --advertise-client-urls, or MemberSync.Builder.mapping(...)");
    }
    cluster.listed(seen);
    isIdRequired = seen != 0;
    return endpoints;
  }
}
