package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.testing.Polling;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The test acts as the HTTP proxy on a plain socket, so that it can check the exact request and
 * send unusual responses.
 */
@Timeout(60)
class ProxyTunnelTest {
  @AutoClose
  private final ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

  private final String address = "127.0.0.1:" + proxy.getLocalPort();

  ProxyTunnelTest() throws IOException {
    proxy.setSoTimeout(PATIENCE_MILLIS);
  }

  private Connection connect() {
    return Connection.builder().endpoints("etcd.test:2379").httpProxy(address).build();
  }

  /** Reads the request, and capitalizes the header names, whose case has no meaning in HTTP. */
  private static List<String> readHeader(Socket socket) throws IOException {
    var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    return reader
        .lines()
        .takeWhile(line -> !line.isEmpty())
        .map(line -> line.replaceFirst("^host:", "Host:"))
        .map(line -> line.replaceFirst("^proxy-authorization:", "Proxy-Authorization:"))
        .toList();
  }

  static Stream<Arguments> urls() {
    return Stream.of(
        arguments("ADDRESS", "etcd.test:2379", ""),
        arguments("\uFEFF HTTP://ADDRESS/\r\n", "[::1]:1", ""),
        arguments("http://al:sesame@ADDRESS", "shop_etcd_1:1", "al:sesame"),
        arguments("al:a+b:c@d%2F%25é@ADDRESS", "etcd.test:1", "al:a+b:c@d/%é"));
  }

  @ParameterizedTest
  @MethodSource("urls")
  void theConnectRequestHasTheUnresolvedEndpointAndTheProxyCredentials(
      String url, String endpoint, String login) throws IOException {
    var expected =
        new ArrayList<>(List.of("CONNECT " + endpoint + " HTTP/1.1", "Host: " + endpoint));
    if (!login.isEmpty()) {
      expected.add(
          "Proxy-Authorization: Basic "
              + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    Connection connection =
        Connection.builder().endpoints(endpoint).httpProxy(url.replace("ADDRESS", address)).build();

    try (connection;
        Socket socket = proxy.accept()) {
      assertThat(readHeader(socket)).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "proxy",
        "http://proxy",
        "proxy:0",
        "https://proxy:1",
        "socks5://al:sesame@proxy:1",
        "proxy:1/a.pac",
        "al:sesame%@proxy:1",
        "al:sesame/@proxy:1"
      })
  void rejectsAnInvalidProxyUrlWithoutRevealingItsPassword(String url) {
    assertThatThrownBy(() -> Connection.builder().httpProxy(url))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("httpProxy must be http://host:port or")
        .hasMessageNotContaining("sesame")
        .hasNoCause();
  }

  @Test
  void rejectsAProxyForUnixSocketEndpoints() {
    assertThatThrownBy(() -> Connection.builder().endpoints("unix:a").httpProxy(address).build())
        .hasMessage("httpProxy needs http or https endpoints, but the builder was given unix://a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000})
  void bytesOfTheServerMayFollowTheResponseInPacketsOfAnySize(int size) throws IOException {
    String settingsFrame = "\0\0\0\4\0\0\0\0\0";
    String acknowledgement = "\0\0\0\4\1\0\0\0\0";
    byte[] response = ("HTTP/1.0 200 OK\r\nVia: a\r\n\r\n" + settingsFrame).getBytes(UTF_8);
    Connection connection = connect();
    try (connection;
        Socket socket = proxy.accept()) {
      readHeader(socket);
      socket.setTcpNoDelay(true);

      for (int i = 0; i < response.length; i += size) {
        socket.getOutputStream().write(response, i, Math.min(size, response.length - i));
      }

      var received = new Scanner(socket.getInputStream(), UTF_8);
      assertThat(received.nextLine()).isEqualTo("PRI * HTTP/2.0");
      assertThat(received.findWithinHorizon(acknowledgement, 0)).isNotNull();
    }
  }

  @Test
  void anySuccessfulStatusOpensTheTunnel() throws IOException {
    Connection connection = connect();
    try (connection;
        Socket socket = proxy.accept()) {
      readHeader(socket);

      socket.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(UTF_8));

      assertThat(new Scanner(socket.getInputStream(), UTF_8).nextLine())
          .isEqualTo("PRI * HTTP/2.0");
    }
  }

  static Stream<Arguments> responses() {
    return Stream.of(
        arguments("", "closed without a response to CONNECT"),
        arguments("HTTP/1.1 200 OK\r\n", "closed without a response to CONNECT"),
        arguments("SSH-2.0\r\n", "the response to CONNECT is not HTTP/1"),
        arguments("HTTP/1.1 502 Bad Gateway\r\n\r\n<html>", "CONNECT failed with status 502"),
        arguments(
            "HTTP/1.1 200 OK\r\nVia: " + "a".repeat(17_000),
            "the response to CONNECT is larger than"),
        arguments("HTTP/1.1 200 " + "K".repeat(17_000), "the response to CONNECT is larger than"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("responses")
  void reportsABadProxyResponseAsAnEndpointFailure(String response, String reason)
      throws IOException {
    try (Connection connection = connect();
        Socket socket = proxy.accept()) {
      readHeader(socket);

      socket.getOutputStream().write(response.getBytes(UTF_8));
      socket.shutdownOutput();

      var failure =
          Polling.find(
              "a failure",
              Duration.ofSeconds(10),
              () -> connection.endpoints().get(0).lastFailure());
      assertThat(failure.reason()).startsWith(reason).endsWith("through the HTTP proxy " + address);
    }
  }
}
