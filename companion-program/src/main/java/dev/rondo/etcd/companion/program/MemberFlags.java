package dev.rondo.etcd.companion.program;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionMemberOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for the number, names and URLs of the members. */
final class MemberFlags {
  private static final String LISTEN = "--listen-client-urls";
  private static final String METRICS = "--listen-metrics-urls";
  private static final String ADVERTISE = "--advertise-client-urls";
  private static final String LISTEN_PEER = "--listen-peer-urls";
  private static final String ADVERTISE_PEER = "--initial-advertise-peer-urls";

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Members in this process, 1 to 9. Default: 1.")
  private int count = 1;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The member's name. With several members, each member's number is appended."
              + " Default: m0, m1, ...")
  private @Nullable String name;

  @Option(
      names = LISTEN,
      paramLabel = "URLS",
      description =
          "The URLs at which members serve clients. Give one URL per member, or the first member's"
              + " URLs, whose ports then increase by 2 for each further member. Port 0 is any free"
              + " port.%nDefault: http://127.0.0.1:2379.")
  private @Nullable String listen;

  @Option(
      names = METRICS,
      paramLabel = "URLS",
      description = "Further URLs that serve only metrics and health.")
  private String metrics = "";

  @Option(
      names = "--cors",
      paramLabel = "ORIGINS",
      description =
          "The origins of web pages that may send requests, such as http://localhost:3000, or *"
              + " for all. Default: none.")
  private String origins = "";

  @Option(
      names = ADVERTISE,
      paramLabel = "URLS",
      description = "Client URLs in the member list. Default: where the members listen.")
  private @Nullable String advertise;

  @Option(
      names = LISTEN_PEER,
      paramLabel = "URLS",
      description = "Peer URLs in the member list. Nothing listens there.")
  private @Nullable String listenPeer;

  @Option(
      names = ADVERTISE_PEER,
      paramLabel = "URLS",
      description = "Peer URLs in the member list. Overrides " + LISTEN_PEER + ".")
  private @Nullable String advertisePeer;

  void configure(CompanionClusterBuilder cluster, boolean hasTls, Findings findings) {
    findings.check(
        () -> {
          cluster.members(count);
          for (int i = 0; i < count; i++) {
            int number = i;
            cluster.member(number, member -> configure(member, number, hasTls, findings));
          }
        });
  }

  private void configure(
      CompanionMemberOptions member, int number, boolean hasTls, Findings findings) {
    findings.check(() -> listen(member, listenUrls(number, hasTls)));
    if (!metrics.isEmpty()) {
      findings.check(
          () ->
              served(METRICS, metrics, number, hasTls)
                  .forEach(url -> member.listenForMetrics(url.toString())));
    }
    if (!origins.isEmpty()) {
      findings.check(() -> allowOrigins(member));
    }
    if (name != null) {
      var own = count == 1 ? name : name + number;
      findings.check(() -> member.name(own));
    }
    withUrls(ADVERTISE, advertise, number, findings, member::advertiseAll);
    withUrls(LISTEN_PEER, listenPeer, number, findings, urls -> member.peerUrl(urls.get(0)));
    withUrls(ADVERTISE_PEER, advertisePeer, number, findings, urls -> member.peerUrl(urls.get(0)));
  }

  private static void listen(CompanionMemberOptions member, List<MemberUrl> urls) {
    member.listen(urls.get(0).host(), urls.get(0).port());
    urls.stream().skip(1).forEach(url -> member.alsoListen(url.toString()));
  }

  /** Returns those with TLS first, because the first URL has TLS if the cluster has. */
  List<MemberUrl> listenUrls(int number, boolean hasTls) {
    var fallback = (hasTls ? "https" : "http") + "://127.0.0.1:2379";
    var urls = served(LISTEN, requireNonNullElse(listen, fallback), number, hasTls);
    if (hasTls && urls.stream().noneMatch(MemberUrl::hasTls)) {
      throw new IllegalArgumentException("--cert-file needs https in " + LISTEN);
    }
    return urls.stream().sorted(Comparator.comparing(url -> !url.hasTls())).toList();
  }

  /** As in etcd, a URL that is given twice counts once. */
  private List<MemberUrl> served(String flag, String list, int number, boolean hasTls) {
    var urls = new ArrayList<MemberUrl>();
    for (var url : MemberUrl.select(flag, list, number, count)) {
      if (url.hasTls() && !hasTls) {
        throw new IllegalArgumentException(
            "https in " + flag + " needs --cert-file and --key-file");
      }
      if (url.port() == 0 || !urls.contains(url)) {
        urls.add(url);
      }
    }
    return urls;
  }

  private void allowOrigins(CompanionMemberOptions member) {
    try {
      member.allowOrigins(Stream.of(origins.split(",", -1)).map(String::strip).toList());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--cors: " + e.getMessage(), e);
    }
  }

  private void withUrls(
      String flag,
      @Nullable String list,
      int number,
      Findings findings,
      Consumer<List<String>> setting) {
    if (list != null) {
      findings.check(() -> setting.accept(urls(flag, list, number)));
    }
  }

  private List<String> urls(String flag, String list, int number) {
    return MemberUrl.select(flag, list, number, count).stream().map(MemberUrl::toString).toList();
  }
}
