package dev.rondo.etcd.companion.console;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.rondo.etcd.companion.CompanionCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Calls the console through a plain socket, because the JDK's clients choose the host header. */
public record ConsoleClient(CompanionCluster cluster) {
  public static final String TOKEN = "test-token";

  public int port() {
    return URI.create(cluster.consoleUrl().orElseThrow()).getPort();
  }

  /** Sends a method and path, such as "GET /". Of two headers with one name, the first counts. */
  public Socket send(String request, String... headers) throws IOException {
    var lines = new ArrayList<>(List.of(request + " HTTP/1.0"));
    lines.addAll(List.of(headers));
    lines.addAll(List.of("Host: localhost:" + port(), "Authorization: Bearer " + TOKEN, "", ""));
    var socket = new Socket(InetAddress.getLoopbackAddress(), port());
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.getOutputStream().write(String.join("\r\n", lines).getBytes(UTF_8));
    return socket;
  }

  /** Returns the status and the body, with single quotes. */
  String call(String request, String... headers) throws IOException {
    return response(send(request, headers));
  }

  static String response(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8)
          .replaceFirst("(?s)\\S+ (\\d+).*?\r\n\r\n", "$1 ")
          .replace('"', '\'');
    }
  }

  /** Returns the frames of a stream of events; none if it was refused. */
  static Iterator<JsonObject> frames(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
        .lines()
        .filter(line -> line.startsWith("data: "))
        .map(line -> JsonParser.parseString(line.substring("data: ".length())).getAsJsonObject())
        .iterator();
  }
}
