package dev.rondo.etcd.balancer.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.etcd.api.internal.units.SizeText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Netty handler that asks an HTTP proxy for a tunnel with {@code CONNECT}, and removes itself
 * from the pipeline once the tunnel is open. Until then it hides from gRPC that the socket is
 * connected, so that TLS and HTTP/2 start inside the tunnel.
 */
public final class ProxyHandshake extends ByteToMessageDecoder {
  /** The address attribute that holds the endpoint to which the proxy should open the tunnel. */
  public static final Attributes.Key<Endpoint> TARGET =
      Attributes.Key.create("dev.rondo.etcd.target");

  private static final int MAX_HEADER_BYTES = 16_384;
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})");
  private static final Pattern HEADER_END = Pattern.compile("\n\r?\n");

  private final HttpProxy proxy;
  private final Endpoint target;
  private final ChannelHandler next;

  private ProxyHandshake(HttpProxy proxy, Endpoint target, ChannelHandler next) {
    this.proxy = proxy;
    this.target = target;
    this.next = next;
  }

  /** Wraps {@code credentials} so that each new connection starts with this handshake. */
  public static ChannelCredentials before(ChannelCredentials credentials, HttpProxy proxy) {
    return NegotiationHook.add(
        credentials,
        (grpc, next) ->
            new ProxyHandshake(
                proxy, Objects.requireNonNull(grpc.getEagAttributes().get(TARGET)), next));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addAfter(context.name(), null, next);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    ByteBuf request = ByteBufUtil.writeUtf8(context.alloc(), proxy.connectRequest(target));
    var unused = context.writeAndFlush(request, context.voidPromise());
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    String response = in.toString(ISO_8859_1);
    Matcher status = STATUS_LINE.matcher(response);
    Matcher end = HEADER_END.matcher(response);
    if (!status.lookingAt()) {
      if (!status.hitEnd()) {
        fail(context, in, "the response to CONNECT is not HTTP/1; check the port of the proxy");
      }
    } else if (!status.group(1).startsWith("2")) {
      fail(context, in, "CONNECT failed with status " + status.group(1) + advice(status.group(1)));
    } else if (end.find()) {
      in.skipBytes(end.end());
      context.fireChannelActive();
      context.pipeline().remove(this); // forwards any data that followed the header
    } else if (response.length() > MAX_HEADER_BYTES) {
      fail(
          context,
          in,
          "the response to CONNECT is larger than "
              + SizeText.of(MAX_HEADER_BYTES)
              + "; check the port of the proxy");
    }
  }

  @Override
  protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    fail(context, in, "closed without a response to CONNECT; check the port of the proxy");
  }

  private static void fail(ChannelHandlerContext context, ByteBuf in, String reason) {
    in.skipBytes(in.readableBytes());
    context.fireExceptionCaught(Status.UNAVAILABLE.withDescription(reason).asRuntimeException());
  }

  private String advice(String status) {
    return switch (status) {
      case "401", "407" -> "; check user and password in the URL of the proxy";
      case "403" -> "; the proxy must allow CONNECT to port " + target.port() + " of this host";
      default -> "; check that httpProxy points to a proxy that can reach the endpoint";
    };
  }
}
