package dev.rondo.etcd.balancer.transport;

import com.google.common.net.HostAndPort;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.Status;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.proxy.ProxyConnectionEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Objects;

/**
 * Opens a connection through an HTTP proxy with Netty's {@code HttpProxyHandler}. Until the tunnel
 * is open, this handler hides from gRPC that the socket is connected, so that TLS and HTTP/2 start
 * inside the tunnel.
 */
public final class ProxyTunnel extends ChannelDuplexHandler {
  /** The address attribute that holds the endpoint to which the proxy should open the tunnel. */
  public static final Attributes.Key<Endpoint> TARGET =
      Attributes.Key.create("dev.rondo.etcd.target");

  private static final String HANDSHAKE = "proxy-handshake";

  private final HttpProxy proxy;
  private final Endpoint target;
  private final ChannelHandler next;

  private ProxyTunnel(HttpProxy proxy, Endpoint target, ChannelHandler next) {
    this.proxy = proxy;
    this.target = target;
    this.next = next;
  }

  /** Wraps {@code credentials} so that each new connection starts by opening a tunnel. */
  public static ChannelCredentials before(ChannelCredentials credentials, HttpProxy proxy) {
    return NegotiationHook.add(
        credentials,
        (grpc, next) ->
            new ProxyTunnel(
                proxy, Objects.requireNonNull(grpc.getEagAttributes().get(TARGET)), next));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext tunnel) {
    tunnel.pipeline().addAfter(tunnel.name(), null, next);
  }

  /** gRPC connects to the proxy's address, whereas Netty's handler expects the target here. */
  @Override
  public void connect(
      ChannelHandlerContext tunnel,
      SocketAddress remote,
      SocketAddress local,
      ChannelPromise done) {
    // URI rejects spaces and line breaks, which a host name from an SRV record could contain.
    String authority = URI.create("//" + target.authority()).getRawAuthority();
    String host = HostAndPort.fromString(authority).getHost();
    tunnel.pipeline().addBefore(tunnel.name(), HANDSHAKE, proxy.newHandler(remote));
    tunnel.pipeline().addBefore(HANDSHAKE, null, new FailureAdvice(tunnel));
    var unused =
        tunnel.connect(InetSocketAddress.createUnresolved(host, target.port()), local, done);
  }

  @Override
  public void channelActive(ChannelHandlerContext tunnel) {}

  @Override
  public void userEventTriggered(ChannelHandlerContext tunnel, Object event) {
    if (event instanceof ProxyConnectionEvent) {
      tunnel.fireChannelActive().pipeline().remove(this);
    } else {
      tunnel.fireUserEventTriggered(event);
    }
  }

  /**
   * Tells gRPC why the proxy has not opened the tunnel. Netty's own exception has the status only
   * in its text, next to words that the proxy has chosen.
   */
  private final class FailureAdvice extends SimpleChannelInboundHandler<HttpResponse> {
    private final ChannelHandlerContext tunnel;

    FailureAdvice(ChannelHandlerContext tunnel) {
      this.tunnel = tunnel;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpResponse response) {
      Throwable malformed = response.decoderResult().cause();
      int status = response.status().code();
      if (malformed instanceof PrematureChannelClosureException) {
        channelInactive(context);
      } else if (malformed instanceof TooLongFrameException) {
        fail("the response to CONNECT is larger than expected; check the port of the proxy");
      } else if (malformed != null) {
        fail("the response to CONNECT is not HTTP/1; check the port of the proxy");
      } else if (status / 100 != 2) {
        fail("CONNECT failed with status " + status + "; " + advice(status));
      } else {
        response.setStatus(HttpResponseStatus.OK); // Netty accepts no other successful status
        context.fireChannelRead(response).pipeline().remove(this);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail("closed without a response to CONNECT; check the port of the proxy");
    }

    private void fail(String reason) {
      tunnel.fireExceptionCaught(Status.UNAVAILABLE.withDescription(reason).asRuntimeException());
    }

    private String advice(int status) {
      return switch (status) {
        case 401, 407 -> "check user and password in the URL of the proxy";
        case 403 -> "the proxy must allow CONNECT to port " + target.port() + " of this host";
        default -> "check that httpProxy points to a proxy that can reach the endpoint";
      };
    }
  }
}
