package dev.rondo.etcd.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.SystemProperty;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A server that responds to gets, puts and probes, with a client of jetcd's API for it. */
final class ScriptedMember implements AfterEachCallback {
  static final ByteSequence KEY = ByteSequence.from("key", UTF_8);

  final ScriptedServer server = ScriptedServer.start();
  private final List<Client> clients = new ArrayList<>();

  ScriptedMember() {
    server.on(
        KVGrpc.getRangeMethod(), (get, call) -> call.reply(RangeResponse.getDefaultInstance()));
    server.on(KVGrpc.getPutMethod(), (put, call) -> call.reply(PutResponse.getDefaultInstance()));
    server.on(
        MaintenanceGrpc.getStatusMethod(),
        (probe, call) -> call.reply(StatusResponse.getDefaultInstance()));
  }

  /** Returns a client that has made a call, and is closed after the test. */
  Client connect(UnaryOperator<ClientBuilder> settings) {
    Client client = settings.apply(Client.builder().endpoints(server.endpoint())).build();
    clients.add(client);
    client.getKVClient().get(KEY).join();
    return client;
  }

  Client connect() {
    return connect(UnaryOperator.identity());
  }

  Client connectWithTimeout(String timeout) {
    connect().close(); // the first call of a JVM may take longer
    try (var property = SystemProperty.set("rondo.jetcd.timeout", timeout)) {
      return connect();
    }
  }

  /** Returns the response that creates a watch. */
  static WatchResponse created(WatchRequest request) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(1))
        .setWatchId(request.getCreateRequest().getWatchId())
        .setCreated(true)
        .build();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    clients.forEach(Client::close);
    server.close();
  }
}
