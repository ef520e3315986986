package dev.rondo.etcd.balancer.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Status;
import io.netty.handler.proxy.HttpProxyHandler;
import java.net.SocketAddress;
import java.net.URLDecoder;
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
  private final @Nullable String login; // user:password

  private HttpProxy(Endpoint address, @Nullable String login) {
    this.address = address;
    this.login = login;
  }

  /** Parses {@code [http://][user:password@]host:port}. */
  public static HttpProxy parse(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw malformed();
    }
    String login = parts.group("login");
    try {
      return new HttpProxy(
          Endpoint.parse("http://" + parts.group("address")),
          // URLDecoder would turn "+" into a space, which is right only for HTML forms.
          login == null ? null : URLDecoder.decode(login.replace("+", "%2B"), UTF_8));
    } catch (IllegalArgumentException e) {
      throw malformed(); // without the cause, which may quote the password
    }
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "httpProxy must be http://host:port or http://user:password@host:port, with %2F for / and"
            + " %25 for % in the password");
  }

  public Endpoint address() {
    return address;
  }

  /** Returns a Netty handler that asks this proxy at {@code resolved} for one tunnel. */
  HttpProxyHandler newHandler(SocketAddress resolved) {
    HttpProxyHandler handler;
    if (login == null) {
      handler = new HttpProxyHandler(resolved);
    } else {
      String[] userAndPassword = login.split(":", 2);
      handler = new HttpProxyHandler(resolved, userAndPassword[0], userAndPassword[1]);
    }
    handler.setConnectTimeoutMillis(0); // the connection attempt has its own timeout
    return handler;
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
