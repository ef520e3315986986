package dev.rondo.etcd.companion.http;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * A complete HTTP response.
 *
 * @param headers with names in lower case, and without the length
 */
public record HttpReply(HttpResponseStatus status, Map<String, String> headers, ByteString body) {
  static final Map<String, String> JSON = Map.of("content-type", "application/json");
  private static final String TEXT = "text/plain; charset=utf-8";

  /** Returns a response with a JSON body. */
  public static HttpReply json(HttpResponseStatus status, JsonElement body) {
    return new HttpReply(status, JSON, ByteString.copyFromUtf8(body.toString()));
  }

  static HttpReply text(HttpResponseStatus status, String line) {
    return new HttpReply(
        status, Map.of("content-type", TEXT), ByteString.copyFromUtf8(line + "\n"));
  }

  static HttpReply allowOnly(String method) {
    return text(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed").with("allow", method);
  }

  /** Returns this response with one more header. */
  public HttpReply with(String header, String value) {
    var more = new HashMap<>(headers);
    more.put(header, value);
    return new HttpReply(status, more, body);
  }
}
