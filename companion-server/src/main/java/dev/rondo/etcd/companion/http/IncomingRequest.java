package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An HTTP request, which collects its body up to a limit. */
public final class IncomingRequest {
  /** Enough for the largest request that a member accepts, in Base64. */
  private static final int MAX_BODY_BYTES = 4 * 1024 * 1024;

  static final HttpReply TOO_LARGE =
      GatewayErrors.reply(
          HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the request body is larger than " + MAX_BODY_BYTES + " bytes"));

  private final String method;
  private final QueryStringDecoder target;
  private final Function<AsciiString, @Nullable CharSequence> headers;
  private ByteString body = ByteString.EMPTY;

  IncomingRequest(
      String method, String target, Function<AsciiString, @Nullable CharSequence> headers) {
    this.method = method;
    this.target = new QueryStringDecoder(target);
    this.headers = headers;
  }

  /** Returns whether a body of this length is within the limit. */
  static boolean fits(long bytes) {
    return bytes <= MAX_BODY_BYTES;
  }

  /** Adds a part of the body, and returns whether the body is still within the limit. */
  boolean append(ByteBuf part) {
    body = body.concat(ByteString.copyFrom(part.nioBuffer()));
    return fits(body.size());
  }

  public String method() {
    return method;
  }

  /** Returns the path, with its escapes. */
  public String path() {
    return target.rawPath();
  }

  /** Returns the parameters of the query; none if it is malformed. */
  public Map<String, List<String>> parameters() {
    try {
      return target.parameters();
    } catch (IllegalArgumentException malformed) {
      return Map.of();
    }
  }

  public Optional<String> header(AsciiString name) {
    return Optional.ofNullable(headers.apply(name)).map(CharSequence::toString);
  }

  ByteString body() {
    return body;
  }
}
