package dev.rondo.etcd.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.api.internal.UrlText;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates peer URLs, at which members connect to each other, by the same rules as etcd. Also
 * converts these URLs between {@link URI} and etcd's text form.
 */
final class PeerUrlRules {
  // A pattern is used because URI.getHost() returns null for host names with an underscore.
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[^\\[\\]]+]|[^:\\[\\]]+):(?<port>[0-9]{1,5})");

  private static final Pattern PLAIN_ZONE_SEPARATOR = Pattern.compile("^(\\[[^%]+)%(?!25[^]])");

  private static final Pattern SPECIAL_CHARACTER =
      Pattern.compile("[^\\w.~:/?@!$&'()*+,;=%-]|%(?!\\p{XDigit}{2})");

  private PeerUrlRules() {}

  /**
   * Parses a peer URL that etcd has returned. {@link URI} rejects some URLs that etcd accepts, such
   * as an IPv6 address with the zone ID {@code br-0}. In that case, the brackets and all other
   * special characters are percent-encoded.
   */
  static URI parse(String url) {
    try {
      return new URI(url);
    } catch (URISyntaxException e) {
      return URI.create(
          SPECIAL_CHARACTER
              .matcher(url)
              .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20")));
    }
  }

  /**
   * Validates a peer URL, and returns it in the form in which it will appear in {@link
   * Member#peerUrls()}, so that the two can be compared.
   */
  static URI asListed(URI url) {
    return parse(checked(url));
  }

  /** Validates peer URLs, and returns them in the text form that etcd expects. */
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

  /**
   * Converts a host and port to the form that etcd expects: an IPv6 address has unescaped brackets,
   * and its zone ID is preceded by {@code %25} instead of a bare {@code %}.
   */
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
