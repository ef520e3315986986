package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.CompanionTls.IdentityFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Options of a single member. By default, a member is named {@code m} plus its number, such as
 * {@code m0}, and listens on a free port of 127.0.0.1.
 */
public final class CompanionMemberOptions {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int HIGHEST_PORT = 65_535;

  private @Nullable String name;
  private String host = LOOPBACK;
  private int port;
  private List<String> advertised = List.of();
  private @Nullable String peerUrl;
  private @Nullable IdentityFiles identityFiles;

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
    if (port < 0 || port > HIGHEST_PORT) {
      throw new IllegalArgumentException("port must be 0 to " + HIGHEST_PORT + ", was " + port);
    }
    this.host = host;
    this.port = port;
    return this;
  }

  /** Sets the client URL that the member list shows, such as that of a proxy. */
  public CompanionMemberOptions advertise(String url) {
    return advertiseAll(List.of(url));
  }

  /** Sets the client URLs that the member list shows; if there are none, it shows the endpoint. */
  public CompanionMemberOptions advertiseAll(List<String> urls) {
    this.advertised = urls.stream().map(url -> URI.create(url).toString()).toList();
    return this;
  }

  /**
   * Sets the peer URL that the member list shows. It only identifies the member: members in one JVM
   * need no sockets between them.
   */
  public CompanionMemberOptions peerUrl(String url) {
    this.peerUrl = URI.create(url).toString();
    return this;
  }

  /** Sets a certificate and its private key for this member alone; the cluster must have TLS. */
  public CompanionMemberOptions identity(Path certificate, Path key) {
    this.identityFiles = IdentityFiles.of(certificate, key);
    return this;
  }

  String name(int number) {
    return nameOr("m" + number);
  }

  String nameOr(String fallback) {
    return name == null ? fallback : name;
  }

  /** Returns the host as written in a URL: IPv6 addresses in brackets. */
  String urlHost() {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  InetSocketAddress address() {
    try {
      return new InetSocketAddress(InetAddress.getAllByName(host)[0], port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("unknown host " + host, e);
    }
  }

  List<String> advertised() {
    return advertised;
  }

  /** The default host is in the domain {@code .invalid}, which never resolves (RFC 2606). */
  String peerUrl(int number) {
    return peerUrl == null ? "http://" + name(number) + ".companion.invalid:2380" : peerUrl;
  }

  @Nullable IdentityFiles identity() {
    return identityFiles;
  }
}
