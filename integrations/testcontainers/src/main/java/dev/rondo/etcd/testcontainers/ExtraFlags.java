package dev.rondo.etcd.testcontainers;

import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the extra etcd flags that a test passes to a container. */
final class ExtraFlags {
  private static final Pattern FLAG = Pattern.compile("(?s)--([a-zA-Z][\\w-]*)(=.*)?");
  private static final Set<String> SET_BY_THE_CONTAINER =
      Set.of(
          "name",
          "data-dir",
          "listen-client-urls",
          "advertise-client-urls",
          "listen-peer-urls",
          "initial-advertise-peer-urls",
          "initial-cluster");

  /**
   * The TLS flags. The container listens for plain HTTP, so etcd would ignore these flags or refuse
   * to start.
   */
  private static final Set<String> TLS =
      Set.of("cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls");

  private ExtraFlags() {}

  /**
   * Throws an {@link IllegalArgumentException} if a flag is malformed or would make the member
   * unreachable.
   */
  static void check(String flag) {
    Matcher parts = FLAG.matcher(Objects.requireNonNull(flag, "flag"));
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a flag must have the form --name or --name=value, but was \"" + flag + '"');
    }
    String name = parts.group(1);
    if (SET_BY_THE_CONTAINER.contains(name)) {
      throw refused(name, "the container sets it");
    }
    if (name.equals("config-file")) {
      throw refused(name, "etcd would ignore the flags that the container sets");
    }
    if (TLS.contains(name.replaceFirst("^peer-", ""))) {
      throw refused(name, "the container does not support TLS");
    }
  }

  private static IllegalArgumentException refused(String name, String reason) {
    return new IllegalArgumentException("--" + name + " must not be given, because " + reason);
  }
}
