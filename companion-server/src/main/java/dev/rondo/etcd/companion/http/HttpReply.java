package dev.rondo.etcd.companion.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/**
 * A complete HTTP response.
 *
 * @param headers with names in lower case, and without the length
 */
public record HttpReply(HttpResponseStatus status, Map<String, String> headers, ByteString body) {
  static final Map<String, String> JSON = Map.of("content-type", "application/json");
  private static final String TEXT = "text/plain; charset=utf-8";

  static HttpReply json(HttpResponseStatus status, JsonObject body) {
    return new HttpReply(status, JSON, ByteString.copyFromUtf8(body.toString()));
  }

  static HttpReply text(HttpResponseStatus status, String line) {
    return new HttpReply(
        status, Map.of("content-type", TEXT), ByteString.copyFromUtf8(line + "\n"));
  }

  static HttpReply allowOnly(String method) {
    return new HttpReply(
        HttpResponseStatus.METHOD_NOT_ALLOWED,
        Map.of("content-type", TEXT, "allow", method),
        ByteString.copyFromUtf8("Method Not Allowed\n"));
  }
}
