package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.call.GrpcCalls;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Scripted servers that require a token, and issue {@code token-1}, {@code token-2} and so on. */
public final class GuardedServers implements AutoCloseable {
  public static final String USER = "the-user";
  public static final String PASSWORD = "pass-word-ä";
  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  public static final Status INVALID_TOKEN =
      Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
  static final Status USER_EMPTY =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");
  static final Status AUTH_FAILED =
      Status.INVALID_ARGUMENT.withDescription(
          "etcdserver: authentication failed, invalid user ID or password");

  private final List<ScriptedServer> servers;
  private final AtomicInteger tokens = new AtomicInteger();
  private final Set<String> valid = ConcurrentHashMap.newKeySet();

  /** The keys of the writes that were applied. Rejected writes are not included. */
  final List<String> writes = new CopyOnWriteArrayList<>();

  public GuardedServers(int number) {
    servers = Stream.generate(ScriptedServer::start).limit(number).toList();
    for (ScriptedServer server : servers) {
      server.on(AuthGrpc.getAuthenticateMethod(), (request, call) -> logIn(request, call));
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> guard(call, () -> call.reply(RangeResponse.getDefaultInstance())));
      server.on(
          KVGrpc.getPutMethod(),
          (request, call) ->
              guard(
                  call,
                  () -> {
                    writes.add(request.getKey().toStringUtf8());
                    call.reply(PutResponse.getDefaultInstance());
                  }));
      server.on(
          LeaseGrpc.getLeaseKeepAliveMethod(),
          (request, call) ->
              guard(
                  call,
                  () ->
                      call.send(
                          LeaseKeepAliveResponse.newBuilder()
                              .setID(request.getID())
                              .setTTL(9)
                              .build())));
    }
  }

  public void logIn(AuthenticateRequest request, ScriptedCall<?, AuthenticateResponse> call) {
    if (request.getName().equals(USER) && request.getPassword().equals(PASSWORD)) {
      call.reply(AuthenticateResponse.newBuilder().setToken(newToken()).build());
    } else {
      call.fail(AUTH_FAILED);
    }
  }

  private String newToken() {
    String token = "token-" + tokens.incrementAndGet();
    valid.add(token);
    return token;
  }

  /** Runs {@code action} if the call has a valid token, and fails the call otherwise. */
  void guard(ScriptedCall<?, ?> call, Runnable action) {
    String token = token(call);
    if (token == null) {
      call.fail(USER_EMPTY);
    } else if (valid.contains(token)) {
      action.run();
    } else {
      call.fail(INVALID_TOKEN);
    }
  }

  static @Nullable String token(ScriptedCall<?, ?> call) {
    return call.headers().get(TOKEN);
  }

  /**
   * Sends a read to each server, so that every server has accepted the connection's token. Then
   * waits until the token is old enough for a rejection to trigger a new login ({@link
   * Token#isYoung}).
   */
  void settleToken(Connection connection) {
    var calls = (GrpcCalls) Calls.over(connection);
    for (String url : urls()) {
      var at = calls.at(Endpoint.parse(url));
      Blocking.await(at.call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), response -> response));
    }
    Token token = requireNonNull(requireNonNull(calls.tokens()).current());
    await().until(() -> !token.isYoung());
  }

  /** Invalidates all tokens that were issued so far. */
  public void expire() {
    valid.clear();
  }

  public List<ScriptedServer> all() {
    return servers;
  }

  public ScriptedServer get(int number) {
    return servers.get(number);
  }

  public List<String> urls() {
    return servers.stream().map(ScriptedServer::endpoint).toList();
  }

  public int logins() {
    return servers.stream()
        .mapToInt(server -> server.received(AuthGrpc.getAuthenticateMethod()).size())
        .sum();
  }

  @Override
  public void close() {
    servers.forEach(ScriptedServer::close);
  }
}
