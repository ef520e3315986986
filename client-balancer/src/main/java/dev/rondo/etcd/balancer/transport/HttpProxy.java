package dev.rondo.etcd.balancer.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Status;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address and credentials of an HTTP proxy through which the client tunnels to its endpoints
 * with {@code CONNECT}. The credentials never appear in error messages.
 */
public final class HttpProxy {
  private static final Pattern URL =
      Pattern.compile("(?i)(http://)?((?<login>[^/]*:[^/]*)@)?(?<address>[^/@]+:\\d+)/?");

  private final Endpoint address;
  private final String authorization; // a whole header line, or empty without credentials

  private HttpProxy(Endpoint address, String authorization) {
    this.address = address;
    this.authorization = authorization;
  }

  /** Parses {@code [http://][user:password@]host:port}. */
  public static HttpProxy parse(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw malformed();
    }
    try {
      return new HttpProxy(
          Endpoint.parse("http://" + parts.group("address")), authorization(parts.group("login")));
    } catch (IllegalArgumentException e) {
      throw malformed(); // without the cause, which may quote the password
    }
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "httpProxy must be http://host:port or http://user:password@host:port, with %2F for / and"
            + " %25 for % in the password");
  }

  private static String authorization(@Nullable String login) {
    if (login == null) {
      return "";
    }
    // URLDecoder would turn "+" into a space, which is right only for HTML forms.
    String decoded = URLDecoder.decode(login.replace("+", "%2B"), UTF_8);
    String encoded = Base64.getEncoder().encodeToString(decoded.getBytes(UTF_8));
    return "Proxy-Authorization: Basic " + encoded + "\r\n";
  }

  public Endpoint address() {
    return address;
  }

  /** Returns the {@code CONNECT} request for a tunnel to {@code endpoint}. */
  String connectRequest(Endpoint endpoint) {
    // URI rejects spaces and line breaks, which a host name from an SRV record could contain.
    String target = URI.create("//" + endpoint.authority()).getRawAuthority();
    return "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + authorization + "\r\n";
  }

  /**
   * Appends this proxy's address to the description of a network failure ({@code UNAVAILABLE}). Any
   * other status is returned unchanged.
   */
  public Status explain(Status failure) {
    if (failure.getCode() != Status.Code.UNAVAILABLE) {
      return failure;
    }
    String reason = FailureReason.of(failure.withCause(null));
    return failure.withDescription(reason + "; through the HTTP proxy " + address.authority());
  }
}
