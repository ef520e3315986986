package dev.rondo.etcd.companion.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.companion.http.IncomingRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.security.MessageDigest;
import java.util.regex.Pattern;

/** Decides who may use the console. Any site can make a browser send requests to this machine. */
final class ConsoleAccess {
  /** With any port, because a tunnel may change it. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?");

  private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");
  private static final AsciiString FETCH_SITE = AsciiString.of("sec-fetch-site");

  private static final String WHERE =
      "use the token that you set with --console-token or console(port, token), or otherwise the"
          + " token at the end of the address that was printed at startup";

  private final byte[] token;

  ConsoleAccess(String token) {
    this.token = token.getBytes(UTF_8);
  }

  /** Refuses a site that points its own name at this machine (DNS rebinding). */
  void checkHost(IncomingRequest request) throws ConsoleRefusal {
    if (!LOOPBACK.matcher(host(request)).matches()) {
      throw new ConsoleRefusal(
          HttpResponseStatus.FORBIDDEN, "the host must be 127.0.0.1 or localhost");
    }
  }

  /** Refuses the pages of other origins, including their images and scripts, which name none. */
  void checkOrigin(IncomingRequest request) throws ConsoleRefusal {
    var own = "http://" + host(request);
    var site = request.header(FETCH_SITE).orElse("none");
    if (!request.header(HttpHeaderNames.ORIGIN).orElse(own).equals(own)
        || !(site.equals("none") || site.equals("same-origin"))) {
      throw new ConsoleRefusal(
          HttpResponseStatus.FORBIDDEN,
          "requests from other sites are rejected; enter the console's URL in the address bar");
    }
  }

  void checkToken(IncomingRequest request) throws ConsoleRefusal {
    var given = BEARER.matcher(request.header(HttpHeaderNames.AUTHORIZATION).orElse(""));
    if (!given.matches()) {
      throw new ConsoleRefusal(
          HttpResponseStatus.UNAUTHORIZED,
          "send the token as Authorization: Bearer TOKEN; " + WHERE);
    }
    if (!MessageDigest.isEqual(given.group(1).getBytes(UTF_8), token)) {
      throw new ConsoleRefusal(HttpResponseStatus.UNAUTHORIZED, "the token is wrong; " + WHERE);
    }
  }

  /** Returns whether the request comes from the console's page in a browser. */
  static boolean isFromPage(IncomingRequest request) {
    return request.header(FETCH_SITE).orElse("").equals("same-origin");
  }

  private static String host(IncomingRequest request) {
    return request.header(HttpHeaderNames.HOST).orElse("");
  }
}
