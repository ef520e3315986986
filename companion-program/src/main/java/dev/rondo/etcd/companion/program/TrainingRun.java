package dev.rondo.etcd.companion.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Starts a cluster in memory on free loopback ports, writes to it, and ends. The launcher has the
 * JVM archive the classes that this loads.
 */
final class TrainingRun {
  private static final int TIMEOUT_MILLIS = 30_000;

  private TrainingRun() {}

  public static void main(String[] arguments) throws IOException {
    var flags =
        new Invocation(List.of("--members=3", "--listen-client-urls=http://127.0.0.1:0"), Map.of())
            .parse();
    flags.logLevel().apply();
    try (var cluster = CompanionMain.start(flags.cluster().onFailure(failure -> {}), List.of())) {
      CompanionMain.announce(flags, cluster);
      var endpoint = URI.create(cluster.leader().endpoint());
      putByGrpc(endpoint);
      putByHttp(endpoint);
    }
  }

  private static void putByGrpc(URI endpoint) {
    var channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(endpoint.getHost(), endpoint.getPort()))
            .usePlaintext()
            .build();
    try {
      KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private static void putByHttp(URI endpoint) throws IOException {
    var connection = endpoint.resolve("/v3/kv/put").toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setDoOutput(true);
    connection.getOutputStream().write("{\"key\":\"YQ==\"}".getBytes(UTF_8));
    connection.getInputStream().close();
  }
}
