package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed and validated endpoints that the application has configured.
 *
 * @param hasScheme whether the application gave a scheme for any endpoint. If not, the endpoints in
 *     {@code list} have a default scheme, which {@link #withDefault} can still change.
 */
record Endpoints(List<Endpoint> list, boolean hasScheme) {
  static final Endpoints NONE = new Endpoints(List.of(), false);

  /** Matches a flag of etcdctl that has been pasted with the endpoints, and holds a secret. */
  private static final Pattern SECRET_FLAG =
      Pattern.compile("(--(user|password|auth-jwt-token)=).*");

  private static final Pattern BRACKET = Pattern.compile("[\\[\\]]");

  /**
   * Matches a host with an optional port. A bare number does not match, because it is a port that
   * was separated from its host by mistake.
   */
  private static final Pattern ADDRESS = Pattern.compile("(?!\\d+$)(\\w[\\w.-]*|\\[.+])(:\\d+)?/?");

  /**
   * Detects text to pass to {@link Endpoint#parse} unchanged. That includes text with an {@code @},
   * which that method rejects without showing the password.
   */
  private static final Pattern URL = Pattern.compile("(?i)^unixs?:|://|@");

  /**
   * Parses the endpoints, and checks that they have no duplicates and all have the same scheme.
   *
   * @param texts strings that each contain any number of endpoints
   * @param isSecure whether to use https if no endpoint has a scheme
   */
  static Endpoints parse(Collection<String> texts, boolean isSecure) {
    List<String> urls = new ArrayList<>();
    for (String text : Required.value("endpoints", texts)) {
      urls.addAll(EndpointText.split(Required.value("endpoints", text)));
    }
    if (urls.isEmpty()) {
      throw new IllegalArgumentException("endpoints must contain at least one endpoint");
    }
    Optional<Endpoint> firstUrl =
        urls.stream().filter(URL.asPredicate()).findFirst().map(Endpoint::parse);
    Endpoint.Scheme scheme = scheme(firstUrl.map(Endpoint::isSecure).orElse(isSecure));
    List<Endpoint> parsed = new ArrayList<>();
    for (String url : urls) {
      Endpoint endpoint = Endpoint.parse(withScheme(url, scheme));
      if (parsed.contains(endpoint)) {
        throw new IllegalArgumentException(
            "endpoints must not contain duplicates, but " + endpoint + " is listed twice");
      }
      if (!parsed.isEmpty() && parsed.get(0).scheme() != endpoint.scheme()) {
        throw new IllegalArgumentException(
            "endpoints must all have the same scheme, but the list contains "
                + parsed.get(0)
                + " and "
                + endpoint);
      }
      parsed.add(endpoint);
    }
    return new Endpoints(List.copyOf(parsed), firstUrl.isPresent());
  }

  /** Returns the endpoints as if they had been parsed with this value of {@code isSecure}. */
  List<Endpoint> withDefault(boolean isSecure) {
    return hasScheme
        ? list
        : list.stream()
            .map(each -> new Endpoint(scheme(isSecure), each.host(), each.port()))
            .toList();
  }

  private static Endpoint.Scheme scheme(boolean isSecure) {
    return isSecure ? Endpoint.Scheme.HTTPS : Endpoint.Scheme.HTTP;
  }

  private static String withScheme(String url, Endpoint.Scheme scheme) {
    if (URL.matcher(url).find()) {
      return url;
    }
    if (!ADDRESS.matcher(url).matches()) {
      throw new IllegalArgumentException(
          "endpoint must be host:port, [IPv6 address]:port or a URL such as https://10.0.0.1:2379,"
              + " but was \""
              + SECRET_FLAG.matcher(url).replaceFirst("$1***")
              + '"');
    }
    return scheme + "://" + url;
  }

  /**
   * Checks that each endpoint has a server name that TLS can use. For a Unix domain socket, the
   * server name is the file name, unless the TLS settings have a {@code serverName}.
   */
  static void checkNames(List<Endpoint> endpoints, @Nullable Tls tls) {
    if (tls != null && tls.hasServerName()) {
      return;
    }
    for (Endpoint endpoint : endpoints) {
      if (endpoint.scheme() == Endpoint.Scheme.UNIXS
          && BRACKET.matcher(endpoint.authority()).find()) {
        throw new IllegalArgumentException(
            "TLS cannot use the socket file name of "
                + endpoint
                + " as the server name, because it contains brackets; rename the file, or set"
                + " Tls.Builder.serverName(...)");
      }
    }
  }
}
