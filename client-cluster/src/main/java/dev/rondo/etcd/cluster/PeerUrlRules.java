package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.internal.UrlText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the URLs that members use to connect to each other. The rules are those of etcd. */
final class PeerUrlRules {
  // Not URI.getHost(), which returns null for host names with an underscore.
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[^\\[\\]]+]|[^:\\[\\]]+):(?<port>[0-9]{1,5})");

  private static final Pattern PLAIN_ZONE_SEPARATOR = Pattern.compile("^(\\[[^%]+)%(?!25[^]])");

  private PeerUrlRules() {}

  /**
   * Parses a URL from the server. {@link URI} refuses an IPv6 address with a zone such as br-0,
   * unless its brackets are escaped.
   */
  static URI parse(String url) {
    try {
      return new URI(url);
    } catch (URISyntaxException e) {
      return URI.create(url.replace("[", "%5B").replace("]", "%5D"));
    }
  }

  /** Checks a URL, and returns it as the member list will have it. */
  static URI asListed(URI url) {
    return parse(checked(url));
  }

  /** Returns the URLs in the form that the server expects. */
  static List<String> checked(URI... urls) {
    if (urls.length == 0) {
      throw new IllegalArgumentException("at least one peer URL is required");
    }
    return Arrays.stream(urls).map(PeerUrlRules::checked).toList();
  }

  private static String checked(URI url) {
    String authority = url.getRawAuthority();
    if (url.toString().contains("@")) {
      throw new IllegalArgumentException(
          "a peer URL must not contain a user name or password, but was "
              + UrlText.quoted(url.toString()));
    }
    if (authority == null || !hasScheme(url) || !hasHostAndPort(forServer(authority))) {
      throw new IllegalArgumentException(
          "a peer URL must have the form http(s)://host:port, but was \"" + url + '"');
    }
    if (!url.toString().equals(url.getScheme() + "://" + authority)) {
      throw new IllegalArgumentException(
          "a peer URL must not have a path, query or fragment, but was \"" + url + '"');
    }
    return url.getScheme() + "://" + forServer(authority);
  }

  /** etcd expects plain brackets around an IPv6 address, and "%25" before its zone. */
  private static String forServer(String authority) {
    String bracketed = authority.replaceFirst("^%5B(.*)%5D", "[$1]");
    return PLAIN_ZONE_SEPARATOR.matcher(bracketed).replaceFirst("$1%25");
  }

  private static boolean hasScheme(URI url) {
    return "http".equals(url.getScheme()) || "https".equals(url.getScheme());
  }

  private static boolean hasHostAndPort(String authority) {
    Matcher matcher = HOST_AND_PORT.matcher(authority);
    if (!matcher.matches()) {
      return false;
    }
    int port = Integer.parseInt(matcher.group("port"));
    return port > 0 && port <= 0xffff;
  }
}
