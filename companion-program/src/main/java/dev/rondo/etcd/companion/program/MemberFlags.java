package dev.rondo.etcd.companion.program;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionMemberOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for the number, names and URLs of the members. */
final class MemberFlags {
  private static final String LISTEN = "--listen-client-urls";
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
      description = "Name of the member; several are numbered. Default: m0, m1, ...")
  private @Nullable String name;

  @Option(
      names = LISTEN,
      paramLabel = "URLS",
      description =
          "Where clients connect: a URL for each member, or one whose port grows by 2 for each"
              + " further member. Port 0 is any free port.%nDefault: http://127.0.0.1:2379.")
  private @Nullable String listen;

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
      description = "The same, and takes precedence.")
  private @Nullable String advertisePeer;

  void configure(CompanionClusterBuilder cluster, boolean hasTls) {
    cluster.members(count);
    for (int i = 0; i < count; i++) {
      int number = i;
      var url = listenUrl(number, hasTls);
      cluster.member(number, member -> describe(member.listen(url.host(), url.port()), number));
    }
  }

  MemberUrl listenUrl(int number, boolean hasTls) {
    var scheme = hasTls ? "https" : "http";
    var urls =
        MemberUrl.select(
            LISTEN, requireNonNullElse(listen, scheme + "://127.0.0.1:2379"), number, count);
    if (urls.size() > 1) {
      throw new IllegalArgumentException(
          LISTEN + " takes one URL, or one for each member; the host 0.0.0.0 means all addresses");
    }
    if (!urls.get(0).scheme().equals(scheme)) {
      throw new IllegalArgumentException(
          hasTls
              ? "--cert-file needs https in " + LISTEN
              : "https in " + LISTEN + " needs --cert-file and --key-file");
    }
    return urls.get(0);
  }

  private void describe(CompanionMemberOptions member, int number) {
    if (name != null) {
      member.name(count == 1 ? name : name + number);
    }
    if (advertise != null) {
      member.advertiseAll(urls(ADVERTISE, advertise, number));
    }
    if (listenPeer != null) {
      member.peerUrl(urls(LISTEN_PEER, listenPeer, number).get(0));
    }
    if (advertisePeer != null) {
      member.peerUrl(urls(ADVERTISE_PEER, advertisePeer, number).get(0));
    }
  }

  private List<String> urls(String flag, String list, int number) {
    return MemberUrl.select(flag, list, number, count).stream().map(MemberUrl::toString).toList();
  }
}
