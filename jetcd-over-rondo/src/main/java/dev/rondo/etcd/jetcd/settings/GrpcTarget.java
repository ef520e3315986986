package dev.rondo.etcd.jetcd.settings;

import dev.rondo.etcd.api.internal.UrlText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC target of the form {@code scheme://authority/path}. jetcd's builder stores its endpoints
 * in this form.
 *
 * @param authority the part between the second and the third slash; may be empty
 * @param path a comma-separated list of addresses, or a DNS name
 */
public record GrpcTarget(String scheme, String authority, String path) {
  private static final String SRV = "dns+srv";
  private static final Pattern FORM = Pattern.compile("([A-Za-z][\\w+.-]*)://([^/]*)/?(.*)");
  private static final Pattern SRV_NAME = Pattern.compile("(?:(?:dns\\+?)?srv:/+|(?=_))([\\w.-]+)");

  /** Parses an endpoint URL. If the URL is malformed, the exception hides any password in it. */
  public static URI url(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw noEndpoint(text);
    }
  }

  /**
   * Returns the target string for a list of endpoints. As in jetcd 0.5, the list may instead
   * consist of a single DNS SRV name.
   */
  public static String textOf(Collection<URI> endpoints, @Nullable String authority) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("endpoints must not be empty");
    }
    Matcher srv = SRV_NAME.matcher(endpoints.iterator().next().toString());
    if (endpoints.size() == 1 && srv.matches()) {
      return SRV + ":///" + srv.group(1);
    }
    Set<String> addresses = new LinkedHashSet<>();
    endpoints.forEach(url -> addresses.add(address(url)));
    return "ip://" + Objects.toString(authority, "") + "/" + String.join(",", addresses);
  }

  private static String address(URI url) {
    if (url.getHost() == null) {
      throw noEndpoint(url.toString());
    }
    return url.getPort() < 0 ? url.getHost() : url.getHost() + ":" + url.getPort();
  }

  private static IllegalArgumentException noEndpoint(String text) {
    return new IllegalArgumentException(
        "endpoint must be a URL such as http://10.0.0.1:2379, but was " + UrlText.quoted(text));
  }

  /**
   * Parses a target. A target without a scheme is treated as a list of addresses.
   *
   * @throws IllegalArgumentException if the target's scheme needs a name resolver that Rondo does
   *     not have
   */
  public static GrpcTarget parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return new GrpcTarget("ip", "", text);
    }
    if (parts.group(2).contains(":") && parts.group(3).contains("@")) {
      // A password contains a slash, which has ended the authority too early.
      throw noEndpoint(text);
    }
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    return switch (scheme) {
      case "http", "https" -> new GrpcTarget(scheme, "", address(url(text)));
      case "ip", "dns", SRV ->
          parts.group(3).isEmpty()
              ? new GrpcTarget(scheme, "", parts.group(2))
              : new GrpcTarget(scheme, parts.group(2), parts.group(3));
      default ->
          throw new IllegalArgumentException(
              "the target's scheme must be ip, dns, dns+srv, http or https, but was "
                  + scheme
                  + ". To supply endpoints from another source, create the client with"
                  + " RondoJetcd.over and call Connection.replaceEndpoints");
    };
  }

  /**
   * Returns the target's endpoints, without a scheme. Does not apply to a {@code dns+srv} target.
   */
  public List<String> addresses() {
    if (path.contains("@")) {
      // Do not split: a password may contain commas, and error messages can hide it only if it
      // stays in one piece.
      return List.of(path);
    }
    boolean needsPort = isDns() && !path.matches(".*:\\d+");
    return needsPort
        ? List.of(path + ":443") // gRPC's default port, not etcd's
        : Stream.of(path.split(",", -1)).distinct().toList();
  }

  /** Returns whether the target is an {@code https} URL, which always means TLS. */
  public boolean isHttps() {
    return scheme.equals("https");
  }

  boolean isSrv() {
    return scheme.equals(SRV);
  }

  boolean isDns() {
    return scheme.equals("dns");
  }
}
