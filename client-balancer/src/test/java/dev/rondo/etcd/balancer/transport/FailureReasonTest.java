package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureReasonTest {
  @Test
  void stripsTheNettyPipelineFromTheReasonAndKeepsTheRest() {
    Status status =
        Status.UNAVAILABLE.withDescription(
            "ssl exception\nChannel Pipeline: [SslHandler#0, TailContext#0]; the client presented no certificate");

    assertThat(FailureReason.of(status))
        .isEqualTo("ssl exception; the client presented no certificate");
  }

  @Test
  void distinguishesABrokenSocketFromAFailureToConnect() {
    String text = "in any language";

    assertThat(isClosed(new SocketException(text))).isTrue();
    assertThat(isClosed(new IOException(text))).isTrue();
    assertThat(isClosed(new SSLException(text, new IOException(text)))).isTrue();
    assertThat(isClosed(new SSLException(text))).isFalse();
    assertThat(isClosed(new ConnectException(text))).isFalse();
    assertThat(isClosed(new UnknownHostException(text).initCause(new IOException(text)))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"500, UNAVAILABLE", "503, UNAVAILABLE", "429, UNAVAILABLE", "404, NOT_ETCD"})
  void mapsHttp5xxAnd429ToUnavailableAnd404ToNotEtcd(int http, Code code) {
    Status status =
        Status.UNKNOWN.withDescription(
            "HTTP status code " + http + "\ninvalid content-type: text/html");

    assertThat(FailureReason.failure(Endpoint.parse("http://proxy"), status).code())
        .isEqualTo(code);
  }

  private static boolean isClosed(Throwable cause) {
    return FailureReason.isClosedWithoutResponse(Status.UNAVAILABLE.withCause(cause));
  }
}
