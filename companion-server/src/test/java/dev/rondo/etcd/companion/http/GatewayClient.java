package dev.rondo.etcd.companion.http;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/** Calls one member by HTTP. Bodies are written with single quotes. */
record GatewayClient(HttpClient client, String endpoint) {
  static GatewayClient plain(String endpoint) {
    return new GatewayClient(
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), endpoint);
  }

  static GatewayClient secure(String endpoint, HttpClient.Version version, Path ca)
      throws IOException {
    var tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(ca.toFile())
                .build();
    return new GatewayClient(
        HttpClient.newBuilder().version(version).sslContext(tls.context()).build(), endpoint);
  }

  HttpResponse<String> get(String path) {
    return send(HttpRequest.newBuilder(URI.create(endpoint + path))).join();
  }

  HttpResponse<String> post(String path, String body) {
    return send(request(path, body)).join();
  }

  Iterator<String> lines(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofLines()).join().body().iterator();
  }

  CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofString());
  }

  HttpRequest.Builder request(String path, String body) {
    return HttpRequest.newBuilder(URI.create(endpoint + path))
        .POST(BodyPublishers.ofString(body.replace('\'', '"')));
  }
}
