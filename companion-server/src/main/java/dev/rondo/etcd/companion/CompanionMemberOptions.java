package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.CompanionTls.IdentityPaths;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a single member, which you set in {@link CompanionClusterBuilder#member} or {@link
 * CompanionCluster#join}. By default, a member's name is {@code m} followed by the member's number,
 * such as {@code m0}, and the member listens on a free port of 127.0.0.1.
 *
 * <p>This class is not thread-safe.
 */
public final class CompanionMemberOptions {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern ORIGIN = Pattern.compile("\\*|[a-zA-Z][\\w+.-]*://[^/?#@*\\s]+");

  private @Nullable String name;
  private String host = LOOPBACK;
  private int port;
  private final List<ListenUrl> furtherUrls = new ArrayList<>();
  private Set<String> allowedOrigins = Set.of();
  private List<String> advertised = List.of();
  private @Nullable String peerUrl;
  private @Nullable IdentityPaths identityPaths;

  CompanionMemberOptions() {}

  /** Sets the name that the member list shows. */
  public CompanionMemberOptions name(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("name must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets the address at which the member serves clients.
   *
   * @param port 0 for any free port; the member keeps that port when it restarts
   */
  public CompanionMemberOptions listen(String host, int port) {
    this.port = ListenUrl.checkPort(port);
    this.host = host;
    return this;
  }

  /**
   * Adds a URL at which the member serves clients, in addition to the address that {@link #listen}
   * sets. Injected faults affect all of a member's URLs.
   *
   * @param url a URL such as {@code http://127.0.0.1:4001}; port 0 selects any free port. An {@code
   *     https} URL requires a cluster with TLS. An {@code http} URL is always served without TLS
   *     and without client certificates, even if the cluster has TLS.
   */
  public CompanionMemberOptions alsoListen(String url) {
    furtherUrls.add(ListenUrl.parse(url, /* isForMetrics= */ false));
    return this;
  }

  /**
   * Adds a URL at which the member serves only {@code /metrics}, {@code /health}, {@code /livez}
   * and {@code /readyz}, as etcd's {@code --listen-metrics-urls} does.
   *
   * @param url a URL in the form that {@link #alsoListen} accepts
   */
  public CompanionMemberOptions listenForMetrics(String url) {
    furtherUrls.add(ListenUrl.parse(url, /* isForMetrics= */ true));
    return this;
  }

  /**
   * Sets the origins of the web pages that may send requests to the member (CORS), as etcd's {@code
   * --cors} does. By default, the member rejects all requests from web pages.
   *
   * @param origins origins in the form in which browsers send them, such as {@code
   *     http://localhost:3000}, or {@code *} to allow every site that the browser visits
   */
  public CompanionMemberOptions allowOrigins(List<String> origins) {
    if (!origins.stream().allMatch(ORIGIN.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "a CORS origin must be * or of the form http(s)://host:port, without a path");
    }
    this.allowedOrigins = Set.copyOf(origins);
    return this;
  }

  /**
   * Sets the client URL that the member list shows for this member, for example the URL of a proxy.
   */
  public CompanionMemberOptions advertise(String url) {
    return advertiseAll(List.of(url));
  }

  /**
   * Sets the client URLs that the member list shows for this member. If {@code urls} is empty, the
   * member list shows the URLs at which the member listens.
   */
  public CompanionMemberOptions advertiseAll(List<String> urls) {
    this.advertised = urls.stream().map(url -> URI.create(url).toString()).toList();
    return this;
  }

  /**
   * Sets the peer URL that the member list shows for this member. The URL only identifies the
   * member. Nothing listens there, because the members run in one JVM and communicate without
   * sockets.
   */
  public CompanionMemberOptions peerUrl(String url) {
    this.peerUrl = URI.create(url).toString();
    return this;
  }

  /**
   * Sets a server certificate and its private key for this member only, as PEM files. The cluster
   * must be configured with {@linkplain CompanionClusterBuilder#tls TLS}.
   */
  public CompanionMemberOptions identity(Path certificate, Path key) {
    this.identityPaths = IdentityPaths.of(certificate, key);
    return this;
  }

  String name(int number) {
    return nameOr("m" + number);
  }

  String nameOr(String fallback) {
    return name == null ? fallback : name;
  }

  /** Returns all URLs, beginning with that of {@link #listen}. */
  List<ListenUrl> listenUrls(boolean clusterHasTls) {
    var first = new ListenUrl(clusterHasTls, host, port, /* isForMetrics= */ false);
    return Stream.concat(Stream.of(first), furtherUrls.stream()).toList();
  }

  Set<String> allowedOrigins() {
    return allowedOrigins;
  }

  List<String> advertised() {
    return advertised;
  }

  /** The default host is in the domain {@code .invalid}, which never resolves (RFC 2606). */
  String peerUrl(int number) {
    return peerUrl == null ? "http://" + name(number) + ".companion.invalid:2380" : peerUrl;
  }

  @Nullable IdentityPaths identity() {
    return identityPaths;
  }

  @Override
  public String toString() {
    return "CompanionMemberOptions[name=%s, host=%s, port=%s]".formatted(name, host, port);
  }
}
