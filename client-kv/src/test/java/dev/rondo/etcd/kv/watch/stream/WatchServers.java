package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Two servers on real sockets that serve watches on one shared store, together with a client that
 * uses both. The servers ignore the key range of a watch, and treat it as a watch on the whole
 * store.
 */
public final class WatchServers implements AutoCloseable {
  /** The server's side of one watch. Its stream may already have ended. */
  public static final class ServerWatch {
    public final ScriptedServer server;
    private final ScriptedCall<WatchRequest, WatchResponse> call;
    public final WatchCreateRequest request;
    private long next; // guarded by the enclosing WatchServers

    private ServerWatch(
        ScriptedServer server,
        ScriptedCall<WatchRequest, WatchResponse> call,
        WatchCreateRequest request,
        long next) {
      this.server = server;
      this.call = call;
      this.request = request;
      this.next = next;
    }

    private boolean isWanted(Event event) {
      return event.getType() == Event.EventType.DELETE
          || !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
    }
  }

  /** A callback that runs before a server sends a watch message. */
  public interface Gate {
    void beforeSending(ServerWatch serverWatch, WatchResponse message);
  }

  public final ModelStore store = new ModelStore();
  public final List<ScriptedServer> servers =
      List.of(ScriptedServer.start(), ScriptedServer.start());
  public final Connection connection;
  public final KvClient kv;

  /** Decides for each create request whether the server answers it. */
  public volatile BiPredicate<ScriptedCall<WatchRequest, WatchResponse>, WatchCreateRequest> gate =
      (call, create) -> true;

  /**
   * Runs after a watch has been registered, but before the server reads the current revision for
   * the create response.
   */
  public volatile Runnable whenRegistered = () -> {};

  public volatile Gate beforeSending = (watching, message) -> {};
  public volatile boolean isFragmenting; // whether each event is sent in a separate message

  private final List<ServerWatch> watches = new ArrayList<>(); // guarded by this

  public WatchServers() {
    this(settings -> {});
  }

  public WatchServers(Consumer<ConnectionBuilder<Connection>> settings) {
    ConnectionBuilder<Connection> builder =
        Connection.builder().endpoints(servers.get(0).endpoint(), servers.get(1).endpoint());
    settings.accept(builder);
    connection = builder.build();
    kv = KvClient.over(connection);
    for (ScriptedServer server : servers) {
      server.on(WatchGrpc.getWatchMethod(), (request, call) -> received(server, request, call));
      server.on(KVGrpc.getRangeMethod(), (request, call) -> call.reply(answer(request)));
    }
  }

  private synchronized void received(
      ScriptedServer server, WatchRequest request, ScriptedCall<WatchRequest, WatchResponse> call) {
    if (!request.hasCreateRequest() || !gate.test(call, request.getCreateRequest())) {
      return;
    }
    WatchCreateRequest create = request.getCreateRequest();
    long start = create.getStartRevision();
    var serverWatch =
        new ServerWatch(server, call, create, start == 0 ? store.revision() + 1 : start);
    whenRegistered.run();
    send(serverWatch, message(serverWatch).setCreated(true).build());
    watches.add(serverWatch);
    pump(serverWatch);
  }

  private synchronized RangeResponse answer(RangeRequest request) {
    return store.answer(request);
  }

  private WatchResponse.Builder message(ServerWatch serverWatch) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(store.revision()))
        .setWatchId(serverWatch.request.getWatchId());
  }

  private void send(ServerWatch serverWatch, WatchResponse message) {
    beforeSending.beforeSending(serverWatch, message);
    serverWatch.call.send(message);
  }

  /**
   * Sends the watch's pending revisions one by one, including any that are written during the
   * sending.
   */
  private void pump(ServerWatch serverWatch) {
    while (serverWatch.next <= store.revision() && !serverWatch.call.isOver()) {
      List<Event> events =
          store.from(serverWatch.next++, false).firstEntry().getValue().stream()
              .filter(serverWatch::isWanted)
              .toList();
      int size = isFragmenting ? 1 : Math.max(1, events.size());
      for (int i = 0; i < events.size(); i += size) {
        int end = Math.min(i + size, events.size());
        send(
            serverWatch,
            message(serverWatch)
                .addAllEvents(events.subList(i, end))
                .setFragment(end < events.size())
                .build());
      }
    }
  }

  /** Puts the keys in one transaction, and sends the events to all open watches. */
  public synchronized void put(String... keys) {
    store.put(keys);
    open(watches).forEach(this::pump);
  }

  /** Deletes the keys in one transaction, and sends the events to all open watches. */
  public synchronized void delete(String... keys) {
    store.delete(keys);
    open(watches).forEach(this::pump);
  }

  /** Sends a progress notification to each open watch, as etcd does periodically. */
  public synchronized void progress() {
    for (ServerWatch serverWatch : open(watches)) {
      send(serverWatch, message(serverWatch).build());
    }
  }

  private static List<ServerWatch> open(List<ServerWatch> all) {
    return all.stream().filter(serverWatch -> !serverWatch.call.isOver()).toList();
  }

  /** Returns all watch streams of both servers, including the streams that have ended. */
  public List<ScriptedCall<WatchRequest, WatchResponse>> calls() {
    return servers.stream()
        .flatMap(server -> server.calls(WatchGrpc.getWatchMethod()).stream())
        .toList();
  }

  public long open() {
    return calls().stream().filter(call -> !call.isOver()).count();
  }

  /** The server that has the only open stream. */
  public ScriptedServer busy() {
    return servers.stream()
        .filter(
            server ->
                server.calls(WatchGrpc.getWatchMethod()).stream().anyMatch(call -> !call.isOver()))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    connection.close();
    servers.forEach(ScriptedServer::close);
  }
}
