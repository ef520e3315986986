package dev.rondo.etcd.companion.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.http.HttpReply;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;

/** Joins the page's files into one document, whose policy allows no other script, style or host. */
final class ConsolePage {
  private static final Map<String, String> HEADERS =
      Map.of(
          "content-type", "text/html; charset=utf-8",
          "cache-control", "no-store",
          "content-security-policy", "frame-ancestors 'none'");
  private static final String POLICY =
      "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none';"
          + " style-src 'sha256-%s'; script-src 'sha256-%s'";

  private ConsolePage() {}

  /** Returns the page that follows the running cluster. */
  static HttpReply live() {
    return new HttpReply(HttpResponseStatus.OK, HEADERS, ByteString.copyFromUtf8(document("null")));
  }

  /** Returns a page that shows one frame, and needs no server. */
  static String saved(JsonObject frame) {
    return document(frame.toString().replace("<", "\\u003c")); // no name can end the element
  }

  private static String document(String frame) {
    var style = resource("page.css");
    var script = resource("history.js") + resource("lane.js") + resource("page.js");
    return resource("page.html")
        .replace("{{policy}}", POLICY.formatted(hash(style), hash(script)))
        .replace("{{style}}", style)
        .replace("{{script}}", script)
        .replace("{{frame}}", frame); // last, because names may look like placeholders
  }

  private static String resource(String name) {
    try (var in = requireNonNull(ConsolePage.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), UTF_8).replace("\r\n", "\n"); // as browsers hash it
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read the console's " + name + "; the companion's jar may be damaged", e);
    }
  }

  private static String hash(String text) {
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("this JVM has no SHA-256; check its security providers", e);
    }
  }
}
