package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the program prints about itself. */
final class Banner {
  static final String TITLE =
      "Rondo companion: an etcd-compatible server for development and tests."
          + " Use etcd in production.";

  private static final Pattern LOOPBACK =
      Pattern.compile("\\w+://(localhost|127\\.[\\d.]+|\\[::1]):\\d+");
  private static final Pattern WILDCARD = Pattern.compile("//(0\\.0\\.0\\.0|\\[::]):");

  private Banner() {}

  /** Returns the lines that follow the title when the cluster is ready. */
  static String of(ServerFlags flags, List<String> endpoints, Optional<String> consoleUrl) {
    var all = String.join(",", endpoints);
    var local = WILDCARD.matcher(all).replaceAll("//127.0.0.1:");
    return String.join(
        System.lineSeparator(),
        "  endpoints  " + all,
        "  access     " + access(endpoints),
        "  data       " + flags.storage().describe(),
        "  console    " + flags.console().describe(consoleUrl),
        "  try        etcdctl --endpoints=" + local + flags.tls().forEtcdctl() + " put hello world",
        "Ready to serve client requests. Ctrl-C stops it.");
  }

  private static String access(List<String> endpoints) {
    if (!endpoints.stream().allMatch(LOOPBACK.asMatchPredicate())) {
      return "other machines may connect, and there is no login";
    }
    var open = endpoints.get(0).replaceFirst("//.*:", "//0.0.0.0:");
    return "this machine only; --listen-client-urls=" + open + " opens it to others";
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
