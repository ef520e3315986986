package dev.rondo.etcd.companion.http;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.util.List;
import java.util.Map;

/** Routes the HTTP requests of one member. */
public final class HttpApi implements RequestHandler {
  private final List<ServerServiceDefinition> services;
  private final Map<String, StatusPage> pages;

  /** Serves {@code services} through the JSON gateway, and {@code pages} by their paths. */
  public HttpApi(List<ServerServiceDefinition> services, Map<String, StatusPage> pages) {
    this.services = List.copyOf(services);
    this.pages = Map.copyOf(pages);
  }

  /** Serves those streams of gRPC's connection that are not gRPC calls. */
  public void serveHttp2(Http2ConnectionHandler grpc) {
    Http2Streams.install(grpc, this);
  }

  @Override
  public void serve(IncomingRequest request, ResponseWriter writer) {
    // Any site can make a browser on this machine send requests to the loopback address.
    if (request.header(HttpHeaderNames.ORIGIN).isPresent()) {
      writer.send(
          HttpReply.text(HttpResponseStatus.FORBIDDEN, "requests from web pages are refused"));
      return;
    }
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
    if (rpc == null) {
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
      var method = service.getMethod(name);
      if (method != null) {
        GatewayCall.start(rpc, method, request, writer);
        return;
      }
    }
    writer.send(
        GatewayErrors.reply(Status.UNIMPLEMENTED.withDescription("Method not found: " + name)));
  }
}
