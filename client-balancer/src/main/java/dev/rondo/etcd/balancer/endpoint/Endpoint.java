package dev.rondo.etcd.balancer.endpoint;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.UrlText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The address at which a member listens for clients.
 *
 * <p>Written as a URL: {@code http://10.0.0.1:2379}, {@code https://etcd-1.example:2379}, {@code
 * https://[2001:db8::1]:2379}, {@code unix:///run/etcd.sock}, or {@code unixs:} for TLS over a Unix
 * domain socket. The default port is 2379. This class never resolves host names.
 *
 * <p>An IPv6 address may have a zone, which is the name or the index of a network interface: {@code
 * http://[fe80::1%25eth0]:2379} as etcd writes it, or {@code http://[fe80::1%eth0]:2379}.
 *
 * @param scheme the transport
 * @param host the host from the URL, in lower case, without the brackets of an IPv6 address, whose
 *     zone stays as it was written; the path of the socket file for a Unix domain socket
 * @param port 1 to 65535; 0 for a Unix domain socket
 */
public record Endpoint(Scheme scheme, String host, int port) {
  private static final int DEFAULT_PORT = 2379;
  private static final Pattern SOCKET_FILE = Pattern.compile("(?i)unixs?:");
  private static final Pattern SCHEME = Pattern.compile("\\w+://");
  private static final Pattern ZONE = Pattern.compile("%[\\w.~-]+(?=])");

  /** A host with two adjacent colons or with eight groups, which only an IPv6 address has. */
  private static final Pattern IPV6_WITHOUT_BRACKETS =
      Pattern.compile("(?i)\\w+://([0-9a-f:]*::|([0-9a-f]{1,4}:){7})[0-9a-f:.]*(%[^/]*)?(/.*)?");

  /** The transport of an endpoint. */
  public enum Scheme {
    /** TCP without TLS. */
    HTTP(false, false),
    /** TCP with TLS. */
    HTTPS(true, false),
    /** A Unix domain socket without TLS. */
    UNIX(false, true),
    /** A Unix domain socket with TLS. */
    UNIXS(true, true);

    private final boolean isSecure;
    private final boolean isSocketFile;

    Scheme(boolean isSecure, boolean isSocketFile) {
      this.isSecure = isSecure;
      this.isSocketFile = isSocketFile;
    }

    /** Whether TLS is used. */
    public boolean isSecure() {
      return isSecure;
    }

    /** Whether this is a Unix domain socket, which has a file instead of a host and a port. */
    public boolean isSocketFile() {
      return isSocketFile;
    }

    private static final String ALLOWED =
        Arrays.stream(values()).map(Scheme::toString).collect(Collectors.joining(", "));

    private static Scheme of(String name, String url) {
      for (Scheme scheme : values()) {
        if (scheme.toString().equalsIgnoreCase(name)) {
          return scheme;
        }
      }
      throw new IllegalArgumentException(
          "endpoint must be a URL with one of the schemes "
              + ALLOWED
              + ", was "
              + UrlText.quoted(url));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Parses the URL of one endpoint. Lists, and addresses without a scheme, are for {@code
   * ConnectionBuilder.endpoints}.
   *
   * @throws IllegalArgumentException if {@code url} is not a URL with a supported scheme, or if it
   *     has user info, a path, a query or a fragment; the message has the URL without any password
   */
  public static Endpoint parse(String url) {
    requireNonNull(url, "url");
    int colon = url.indexOf(':');
    boolean isSocketFile = SOCKET_FILE.matcher(url).lookingAt();
    if (!isSocketFile && url.contains("@")) {
      throw refused("a URL without user info (set the user name and password on the builder)", url);
    }
    boolean hasScheme = isSocketFile || url.contains("://");
    Scheme scheme = Scheme.of(hasScheme && colon > 0 ? url.substring(0, colon) : "", url);
    return scheme.isSocketFile()
        ? socketFile(scheme, url.substring(colon + 1), url)
        : host(scheme, url);
  }

  private static Endpoint socketFile(Scheme scheme, String rest, String url) {
    String path = rest.startsWith("//") ? rest.substring(2) : rest;
    if (path.isEmpty() || path.endsWith("/")) {
      throw new IllegalArgumentException(
          "endpoint must name a socket file as in unix:///run/etcd.sock, was "
              + UrlText.quoted(url));
    }
    return new Endpoint(scheme, path, 0);
  }

  private static Endpoint host(Scheme scheme, String url) {
    if (SCHEME.matcher(url).results().count() > 1) {
      throw refused("one URL with one scheme", url);
    }
    if (IPV6_WITHOUT_BRACKETS.matcher(url).matches()) {
      throw refused("a URL with the IPv6 address in brackets, such as http://[::1]:2379", url);
    }
    URI uri;
    try {
      uri = new URI(withoutZone(url)); // URI refuses zones such as br-0
    } catch (URISyntaxException e) {
      throw refused("a URL such as https://10.0.0.1:2379", url);
    }
    String authority = uri.getRawAuthority();
    if (authority == null) {
      throw refused("a URL with a host such as https://10.0.0.1:2379", url);
    }
    String path = uri.getRawPath();
    if (!(path == null || path.isEmpty() || path.equals("/"))
        || uri.getRawQuery() != null
        || uri.getRawFragment() != null) {
      throw refused("a URL without a path, query or fragment", url);
    }
    String zone = ZONE.matcher(url).results().map(MatchResult::group).findFirst().orElse("");
    return new Endpoint(scheme, hostOf(authority, url) + zone, portOf(authority, url));
  }

  private static String withoutZone(String text) {
    return ZONE.matcher(text).replaceFirst("");
  }

  /** Extracts the host, because {@link URI} returns none if a name has an underscore. */
  private static String hostOf(String authority, String url) {
    String host;
    if (authority.startsWith("[")) {
      host = authority.substring(1, authority.indexOf(']'));
      if (host.contains("%")) { // the last zone was already removed
        throw refused("a URL with at most one zone, such as http://[fe80::1%25eth0]:2379", url);
      }
    } else {
      int colon = authority.indexOf(':');
      host = colon < 0 ? authority : authority.substring(0, colon);
    }
    if (host.isEmpty()) {
      throw refused("a URL with a host such as https://10.0.0.1:2379", url);
    }
    return host.toLowerCase(Locale.ROOT);
  }

  private static int portOf(String authority, String url) {
    int colon = authority.indexOf(':', authority.indexOf(']') + 1);
    if (colon < 0) {
      return DEFAULT_PORT;
    }
    try {
      int port = Integer.parseInt(authority.substring(colon + 1));
      if (port > 0 && port <= 0xffff) {
        return port;
      }
    } catch (NumberFormatException e) {
      // reported below, like a number out of range
    }
    throw refused("a URL with a port between 1 and 65535", url);
  }

  private static IllegalArgumentException refused(String allowed, String url) {
    return new IllegalArgumentException(
        "endpoint must be " + allowed + ", was " + UrlText.quoted(url));
  }

  /** Whether TLS is used. */
  public boolean isSecure() {
    return scheme.isSecure();
  }

  /**
   * Returns the authority for requests: host and port, or the name of the socket file. It has no
   * zone, which has a meaning only on this machine.
   */
  public String authority() {
    if (scheme.isSocketFile()) {
      return host.substring(host.lastIndexOf('/') + 1);
    }
    return withoutZone(bracketed()) + ":" + port;
  }

  private String bracketed() {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /** Returns the URL. */
  @Override
  public String toString() {
    return scheme.isSocketFile()
        ? scheme + "://" + host
        : scheme + "://" + bracketed() + ":" + port;
  }
}
