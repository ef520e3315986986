package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.rondo.etcd.companion.engine.RequestLimits;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Routes the HTTP requests of one member. */
public final class HttpApi implements RequestHandler {
  private final List<ServerServiceDefinition> services;
  private final Map<String, StatusPage> pages;
  private final AllowedOrigins origins;
  private final RequestLimits limits;

  /**
   * Serves {@code services} through the JSON gateway, and {@code pages} by their paths. Refuses
   * requests from web pages.
   */
  public HttpApi(List<ServerServiceDefinition> services, Map<String, StatusPage> pages) {
    this(services, pages, Set.of());
  }

  /**
   * Like {@link #HttpApi(List, Map)}, but serves some web pages.
   *
   * @param allowedOrigins as browsers send them, such as {@code http://localhost:3000}, or {@code
   *     *} for all
   */
  public HttpApi(
      List<ServerServiceDefinition> services,
      Map<String, StatusPage> pages,
      Set<String> allowedOrigins) {
    this(services, pages, allowedOrigins, RequestLimits.DEFAULT);
  }

  /** Like {@link #HttpApi(List, Map, Set)}, for a member whose limits may be above the default. */
  public HttpApi(
      List<ServerServiceDefinition> services,
      Map<String, StatusPage> pages,
      Set<String> allowedOrigins,
      RequestLimits limits) {
    this.limits = limits;
    this.services = List.copyOf(services);
    this.pages = Map.copyOf(pages);
    this.origins = new AllowedOrigins(allowedOrigins);
  }

  /**
   * Returns an API for a metrics port. It has no gateway, and of {@link StatusPage#allOf} it serves
   * {@code /metrics}, {@code /health}, {@code /livez} and {@code /readyz}.
   */
  public static HttpApi metricsOnly(Map<String, StatusPage> pages) {
    var served = new HashMap<>(pages);
    served.remove(VersionPage.PATH);
    return new HttpApi(List.of(), served);
  }

  /** Serves those streams of gRPC's connection that are not gRPC calls. */
  public void serveHttp2(Http2ConnectionHandler grpc) {
    Http2Streams.install(grpc, this);
  }

  @Override
  public RequestLimits limits() {
    return limits;
  }

  @Override
  public void serve(IncomingRequest request, ResponseWriter writer) {
    var origin = request.header(HttpHeaderNames.ORIGIN);
    if (origin.isEmpty()) {
      route(request, writer);
    } else if (origins.allows(origin.get())) {
      serveWebPage(request, new WriterWithHeaders(writer, origins.headers(origin.get())));
    } else {
      // Any site can make a browser on this machine send requests to the loopback address.
      writer.send(
          HttpReply.text(
              HttpResponseStatus.FORBIDDEN,
              "requests from web pages are rejected unless their origin is allowed with --cors or"
                  + " allowOrigins()"));
    }
  }

  private void serveWebPage(IncomingRequest request, ResponseWriter writer) {
    if (request.method().equals("OPTIONS")) { // a browser's preflight request
      writer.send(new HttpReply(HttpResponseStatus.OK, Map.of(), ByteString.EMPTY));
    } else {
      route(request, writer);
    }
  }

  private void route(IncomingRequest request, ResponseWriter writer) {
    var page = pages.get(request.path());
    if (page == null) {
      serveGateway(request, writer);
    } else {
      servePage(page, request, writer);
    }
  }

  private static void servePage(StatusPage page, IncomingRequest request, ResponseWriter writer) {
    if (!request.method().equals("GET")) {
      writer.send(HttpReply.allowOnly("GET"));
      return;
    }
    var unused =
        page.render(request.parameters())
            .exceptionally(failure -> GatewayErrors.reply(Status.fromThrowable(failure)))
            .thenAcceptAsync(writer::send, writer.loop());
  }

  private void serveGateway(IncomingRequest request, ResponseWriter writer) {
    var rpc = GatewayPaths.find(request.path());
    if (rpc == null || services.isEmpty()) {
      writer.send(GatewayErrors.reply(Status.NOT_FOUND.withDescription("Not Found")));
    } else if (!request.method().equals("POST")) {
      writer.send(HttpReply.allowOnly("POST"));
    } else {
      call(rpc, request, writer);
    }
  }

  private void call(
      MethodDescriptor<Message, Message> rpc, IncomingRequest request, ResponseWriter writer) {
    var name = rpc.getFullMethodName();
    for (var service : services) {
      for (var method : service.getMethods()) {
        if (method.getMethodDescriptor().getFullMethodName().equals(name)) {
          GatewayCall.start(rpc, method, request, writer);
          return;
        }
      }
    }
    writer.send(
        GatewayErrors.reply(Status.UNIMPLEMENTED.withDescription("Method not found: " + name)));
  }
}
