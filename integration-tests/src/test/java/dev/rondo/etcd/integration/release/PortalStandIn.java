package dev.rondo.etcd.integration.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Takes uploads as Maven Central's portal does, on the loopback address, and keeps them. */
final class PortalStandIn implements AutoCloseable {
  /**
   * A bundle that was uploaded.
   *
   * @param query of the request
   */
  record Upload(String query, Bundle bundle) {}

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<Upload> uploads = new CopyOnWriteArrayList<>();

  PortalStandIn() throws IOException {
    server.createContext("/api/v1/publisher/upload", this::upload);
    server.createContext(
        "/api/v1/publisher/status",
        exchange ->
            respond(exchange, 200, "{\"deploymentId\":\"1\",\"deploymentState\":\"VALIDATED\"}"));
    server.start();
  }

  String url() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  List<Upload> uploads() {
    return List.copyOf(uploads);
  }

  private void upload(HttpExchange exchange) throws IOException {
    // A form with one part: headers, an empty line, the file, and the line of the boundary.
    String form = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
    String file = form.substring(form.indexOf("\r\n\r\n") + 4, form.lastIndexOf("\r\n--"));
    uploads.add(
        new Upload(exchange.getRequestURI().getQuery(), Bundle.of(file.getBytes(ISO_8859_1))));
    respond(exchange, 201, "1");
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
