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
 * A URL at which the client reaches etcd. An endpoint usually leads to one member, but it can also
 * be the address of a load balancer in front of several members. Immutable.
 *
 * <pre>{@code
 * Endpoint endpoint = Endpoint.parse("https://etcd-1.example");
 * System.out.println(endpoint.port()); // 2379, the default
 * }</pre>
 *
 * <p>These forms are supported: {@code http://10.0.0.1:2379}, {@code https://etcd-1.example:2379},
 * {@code https://[2001:db8::1]:2379}, {@code unix:///run/etcd.sock} for a Unix domain socket, and
 * the scheme {@code unixs:} for TLS over a Unix domain socket. This class never resolves host
 * names.
 *
 * <p>An IPv6 address may include a zone, which is the name or the index of a network interface.
 * Both etcd's form, {@code http://[fe80::1%25eth0]:2379}, and the unescaped form, {@code
 * http://[fe80::1%eth0]:2379}, are accepted.
 *
 * @param scheme the transport
 * @param host the host name or IP address, in lower case. An IPv6 address has no brackets. Its zone
 *     keeps its case and its escaping, so {@code [fe80::1%25eth0]} becomes {@code fe80::1%25eth0}.
 *     For a Unix domain socket, this is the path of the socket file
 * @param port 1 to 65535, or 0 for a Unix domain socket
 */
public record Endpoint(Scheme scheme, String host, int port) {
  private static final int DEFAULT_PORT = 2379;
  private static final Pattern SOCKET_FILE = Pattern.compile("(?i)unixs?:");
  private static final Pattern SCHEME = Pattern.compile("\\w+://");
  private static final Pattern ZONE = Pattern.compile("%[\\w.~-]+(?=])");

  /**
   * Matches a URL with an IPv6 address that lacks its brackets. Only an IPv6 address has two
   * adjacent colons or eight groups.
   */
  private static final Pattern IPV6_WITHOUT_BRACKETS =
      Pattern.compile("(?i)\\w+://([0-9a-f:]*::|([0-9a-f]{1,4}:){7})[0-9a-f:.]*(%[^/]*)?(/.*)?");

  /** The URL scheme of an endpoint, which determines the transport and whether TLS is used. */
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

    /** Returns whether this scheme uses TLS. */
    public boolean isSecure() {
      return isSecure;
    }

    /**
     * Returns whether this scheme uses a Unix domain socket, which has a file path instead of a
     * host and a port.
     */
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
              + ", but was "
              + UrlText.quoted(url));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Parses the URL of a single endpoint. For a list of endpoints, or an address without a scheme,
   * use {@code ConnectionBuilder.endpoints} instead.
   *
   * @throws IllegalArgumentException if {@code url} is not a URL with a supported scheme, or if an
   *     {@code http} or {@code https} URL has user info, a query, a fragment, or a path other than
   *     {@code /}. The message quotes the URL, but never a password in it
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
          "endpoint must be a URL with a socket file, such as unix:///run/etcd.sock, but was "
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
      uri = new URI(withoutZone(url)); // URI rejects zones such as br-0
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

  /**
   * Extracts the host from the authority. {@link URI#getHost} cannot be used, because it returns
   * null for a host name with an underscore.
   */
  private static String hostOf(String authority, String url) {
    String host;
    if (authority.startsWith("[")) {
      host = authority.substring(1, authority.indexOf(']'));
      if (host.contains("%")) { // one zone has already been removed, so this is a second one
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
        "endpoint must be " + allowed + ", but was " + UrlText.quoted(url));
  }

  /** Returns whether this endpoint uses TLS. */
  public boolean isSecure() {
    return scheme.isSecure();
  }

  /**
   * Returns the HTTP/2 authority for requests to this endpoint: {@code host:port}, or the file name
   * of a Unix domain socket. An IPv6 zone is left out, because it only has a meaning on this
   * machine.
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
