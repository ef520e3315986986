package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.http.MemoryBudget.MemoryAccount;
import dev.rondo.etcd.companion.text.UnitText;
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

/** An HTTP request, which collects its body up to a limit and within the memory budget. */
public final class IncomingRequest {
  private static final HttpReply NO_ROOM = GatewayErrors.reply(MemoryBudget.NO_ROOM_FOR_REQUEST);

  private final String method;
  private final QueryStringDecoder target;
  private final Function<AsciiString, @Nullable CharSequence> headers;
  private final RequestLimits limits;
  private final MemoryAccount memory = MemoryBudget.OF_JVM.open();
  private ByteString body = ByteString.EMPTY;

  IncomingRequest(
      String method,
      String target,
      Function<AsciiString, @Nullable CharSequence> headers,
      RequestLimits limits) {
    this.limits = limits;
    this.method = method;
    this.target = new QueryStringDecoder(target);
    this.headers = headers;
  }

  /** Returns the refusal of a body of this length, unless it is within the limit. */
  Optional<HttpReply> checkLength(long bytes) {
    // Enough for the largest message that the member accepts, in Base64.
    int limit = 2 * Math.max(limits.messageBytes(), RequestLimits.DEFAULT.messageBytes());
    if (bytes <= limit) {
      return Optional.empty();
    }
    return Optional.of(
        GatewayErrors.reply(
            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
            Status.RESOURCE_EXHAUSTED.withDescription(
                "the request body is larger than "
                    + UnitText.size(limit)
                    + "; send less data, or raise --max-request-bytes or maxRequestBytes()")));
  }

  /** Adds a part of the body, or returns why the request is refused. */
  Optional<HttpReply> append(ByteBuf part) {
    var tooLarge = checkLength(body.size() + (long) part.readableBytes());
    if (tooLarge.isPresent()) {
      return tooLarge;
    }
    if (!memory.takeForRequest(part.readableBytes())) {
      return Optional.of(NO_ROOM);
    }
    body = body.concat(ByteString.copyFrom(part.nioBuffer()));
    return Optional.empty();
  }

  /**
   * Returns what the request holds. Its connection closes that when it needs the request no more.
   */
  MemoryAccount memory() {
    return memory;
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

  RequestLimits limits() {
    return limits;
  }

  ByteString body() {
    return body;
  }
}
