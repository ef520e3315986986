package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.engine.Engine;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Takes the token from the metadata of a call, and tells the service who its caller is. */
final class Callers implements ServerInterceptor {
  private static final Context.Key<Caller> CALLER =
      Context.keyWithDefault("caller", Caller.ANONYMOUS);

  /** The names under which etcd looks for a token, in its order. */
  private static final List<Metadata.Key<String>> TOKENS =
      List.of(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));

  private static final String BEARER = "Bearer ";

  private final boolean acceptsBearer;

  Callers(boolean acceptsBearer) {
    this.acceptsBearer = acceptsBearer;
  }

  @Override
  public <RequestT, ResponseT> ServerCall.Listener<RequestT> interceptCall(
      ServerCall<RequestT, ResponseT> call,
      Metadata headers,
      ServerCallHandler<RequestT, ResponseT> next) {
    for (var name : TOKENS) {
      var tokens = headers.getAll(name);
      if (tokens != null) {
        var context = Context.current().withValue(CALLER, callerWith(tokens.iterator().next()));
        return Contexts.interceptCall(context, call, headers, next);
      }
    }
    return next.startCall(call, headers);
  }

  private Caller callerWith(String token) {
    return Caller.with(
        acceptsBearer && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token);
  }

  /** Returns the caller of the call that this thread serves. */
  static Caller current() {
    return CALLER.get();
  }

  /** Starts a request of the current caller as soon as the member can know the caller's token. */
  static <T> CompletableFuture<T> serve(
      Engine engine, Function<Caller, CompletableFuture<T>> request) {
    var caller = current();
    var login = engine.auth().awaitLogin(caller);
    // Without a wait, the request's own future is returned, so that cancelling it has an effect.
    return login.isDone() && !login.isCompletedExceptionally()
        ? request.apply(caller)
        : login.thenCompose(done -> request.apply(caller));
  }

  /** Starts a request if the current caller's rights pass {@code check}. */
  static <T> CompletableFuture<T> serveIf(
      Engine engine, Consumer<AccessRights> check, Supplier<CompletableFuture<T>> request) {
    return serve(
        engine,
        caller -> {
          check.accept(engine.auth().rights(caller));
          return request.get();
        });
  }

  /** Starts a request if the current caller has the role root. */
  static <T> CompletableFuture<T> serveRoot(Engine engine, Supplier<CompletableFuture<T>> request) {
    return serveIf(engine, AccessRights::checkRoot, request);
  }

  /**
   * Starts a request that needs no login under the older rules, and has to pass {@code newer} under
   * those of etcd 3.7. An invalid token is refused under both.
   */
  static <T> CompletableFuture<T> serveAnyoneOr(
      Engine engine, Consumer<AccessRights> newer, Supplier<CompletableFuture<T>> request) {
    return serveIf(engine, engine.auth().hasNewerRules() ? newer : rights -> {}, request);
  }

  /** As {@link #serveAnyoneOr}, for a request at whose token the older rules do not look. */
  static <T> CompletableFuture<T> serveUncheckedOr(
      Engine engine, Consumer<AccessRights> newer, Supplier<CompletableFuture<T>> request) {
    return engine.auth().hasNewerRules() ? serveIf(engine, newer, request) : request.get();
  }
}
