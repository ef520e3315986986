package dev.rondo.etcd.companion.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests who is served, and which paths. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpApiTest {
  private static final String ORIGIN = "http://localhost:3000";
  private static final String ALLOW_ORIGIN = "access-control-allow-origin";
  private static final StatusPage PAGE =
      parameters -> completedFuture(HttpReply.text(HttpResponseStatus.OK, "ok"));
  private static final Map<String, StatusPage> PAGES = Map.of("/health", PAGE, "/version", PAGE);

  private final AtomicInteger puts = new AtomicInteger();
  private final List<ServerServiceDefinition> services =
      List.of(
          new KVGrpc.KVImplBase() {
            @Override
            public void put(PutRequest request, StreamObserver<PutResponse> client) {
              puts.incrementAndGet();
              client.onNext(PutResponse.getDefaultInstance());
              client.onCompleted();
            }
          }.bindService());

  @Test
  void letsAnAllowedOriginReadResponsesAndErrors() {
    try (var server = new Http1Server(new HttpApi(services, PAGES, Set.of(ORIGIN)))) {
      var put = send(server, "POST", "/v3/kv/put", ORIGIN);
      var error = send(server, "POST", "/v3/nothing", ORIGIN);

      assertThat(put.statusCode()).isEqualTo(200);
      assertThat(put.headers().firstValue(ALLOW_ORIGIN)).hasValue(ORIGIN);
      assertThat(error.headers().firstValue(ALLOW_ORIGIN)).hasValue(ORIGIN);
    }
  }

  @Test
  void answersAPreflightRequestWithoutCallingTheService() {
    try (var server = new Http1Server(new HttpApi(services, PAGES, Set.of("*")))) {
      var preflight = send(server, "OPTIONS", "/v3/kv/put", ORIGIN);

      assertThat(preflight.statusCode()).isEqualTo(200);
      assertThat(preflight.headers().map())
          .containsEntry(ALLOW_ORIGIN, List.of("*"))
          .containsEntry("access-control-allow-methods", List.of("POST, GET, OPTIONS, PUT, DELETE"))
          .containsEntry(
              "access-control-allow-headers", List.of("accept, content-type, authorization"));
      assertThat(puts).hasValue(0);
    }
  }

  @Test
  void refusesOtherOriginsBeforeTheyWrite() {
    try (var server = new Http1Server(new HttpApi(services, PAGES, Set.of(ORIGIN)))) {
      var put = send(server, "POST", "/v3/kv/put", "http://localhost:3001");

      assertThat(put.statusCode()).isEqualTo(403);
      assertThat(put.headers().firstValue(ALLOW_ORIGIN)).isEmpty();
      assertThat(puts).hasValue(0);
    }
  }

  @Test
  void aMetricsPortHasNoGatewayAndNoVersion() {
    try (var server = new Http1Server(HttpApi.metricsOnly(PAGES))) {
      var client = server.client();

      assertThat(client.get("/health").statusCode()).isEqualTo(200);
      assertThat(client.get("/version").statusCode()).isEqualTo(404);
      assertThat(client.post("/v3/kv/put", "{}").statusCode()).isEqualTo(404);
    }
  }

  private static HttpResponse<String> send(
      Http1Server server, String method, String path, String origin) {
    var client = server.client();
    return client
        .send(
            client
                .request(path, "")
                .method(method, BodyPublishers.noBody())
                .header("Origin", origin))
        .join();
  }
}
