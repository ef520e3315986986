package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the program prints about itself. */
final class Banner {
  static final String TITLE =
      "Rondo companion: an etcd-compatible server for development and tests."
          + " Use etcd in production.";

  /** What etcd logs, and what set-ups for tests wait for. */
  static final String READY_AS_ETCD = "ready to serve client requests";

  private static final Pattern LOOPBACK =
      Pattern.compile("\\w+://(localhost|127\\.[\\d.]+|\\[::1]):\\d+");
  private static final Pattern WILDCARD = Pattern.compile("//(0\\.0\\.0\\.0|\\[::]):");

  private Banner() {}

  /**
   * Where the members listen.
   *
   * @param endpoints the first client URL of each member
   * @param further their other client URLs
   * @param front the URL of the front, or none
   */
  record ServedUrls(
      List<String> endpoints, List<String> further, List<String> metrics, List<String> front) {
    static ServedUrls of(CompanionCluster cluster) {
      var members = cluster.members();
      return new ServedUrls(
          cluster.endpoints(),
          members.stream().flatMap(member -> member.endpoints().stream().skip(1)).toList(),
          members.stream().flatMap(member -> member.metricsUrls().stream()).toList(),
          cluster.frontEndpoint().stream().toList());
    }
  }

  /** Returns the lines that follow the title when the cluster is ready. */
  static String of(ServerFlags flags, ServedUrls urls, Optional<String> consoleUrl) {
    var endpoints = usable(urls.endpoints());
    var lines = new ArrayList<String>();
    lines.add("  endpoints  " + endpoints);
    if (!urls.front().isEmpty()) {
      lines.add("  front      " + usable(urls.front()));
    }
    if (!urls.further().isEmpty()) {
      lines.add("  also       " + usable(urls.further()));
    }
    if (!urls.metrics().isEmpty()) {
      lines.add("  metrics    " + usable(urls.metrics()));
    }
    lines.add("  access     " + access(urls));
    lines.add("  data       " + flags.storage().describe());
    lines.add("  console    " + flags.console().describe(consoleUrl));
    lines.add(
        "  try        etcdctl --endpoints="
            + (urls.front().isEmpty() ? endpoints : usable(urls.front()))
            + flags.tls().forEtcdctl()
            + " put hello world");
    lines.add("Ready to serve client requests. Ctrl-C stops it.");
    return String.join(System.lineSeparator(), lines);
  }

  /** Clients cannot connect to the host that stands for all addresses. */
  private static String usable(List<String> urls) {
    return WILDCARD.matcher(String.join(",", urls)).replaceAll("//127.0.0.1:");
  }

  private static String access(ServedUrls urls) {
    var open =
        Stream.of(urls.endpoints(), urls.front(), urls.further(), urls.metrics())
            .flatMap(List::stream)
            .filter(LOOPBACK.asMatchPredicate().negate())
            .map(url -> url.replaceFirst(".*//", ""))
            .toList();
    if (!open.isEmpty()) {
      return "other machines may connect ("
          + String.join(", ", open)
          + "), by default without authentication";
    }
    var all = urls.endpoints().get(0).replaceFirst("//.*:", "//0.0.0.0:");
    return "this machine only; --listen-client-urls=" + all + " opens it to others";
  }

  /** Begins with etcd's line, from which scripts read the version. */
  static String versions() {
    return String.join(
        System.lineSeparator(),
        "etcd Version: " + CompanionCluster.ETCD_VERSION,
        "Rondo companion Version: " + Banner.class.getPackage().getImplementationVersion(),
        "Java Version: " + Runtime.version(),
        "Java OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch"));
  }
}
