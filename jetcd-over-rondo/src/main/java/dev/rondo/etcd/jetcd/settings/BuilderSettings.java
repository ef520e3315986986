package dev.rondo.etcd.jetcd.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the settings of jetcd's {@link ClientBuilder} to those of Rondo's {@link
 * ConnectionBuilder}.
 */
public final class BuilderSettings {
  // gRPC's minimum keepalive time and its default keepalive timeout.
  private static final Duration MIN_KEEPALIVE_TIME = Duration.ofSeconds(10);
  private static final Duration DEFAULT_KEEPALIVE_TIMEOUT = Duration.ofSeconds(20);

  private BuilderSettings() {}

  /**
   * Returns a connection builder with the equivalent settings, and logs a warning for each setting
   * that has no effect.
   */
  public static ConnectionBuilder<Connection> convert(ClientBuilder from) {
    if (from.target() == null) {
      throw new IllegalStateException(
          "the client has no endpoints; call endpoints(...) or target(...) before build()");
    }
    GrpcTarget target = GrpcTarget.parse(from.target());
    ConnectionBuilder<Connection> to =
        Connection.builder()
            .calls(call -> calls(from, call))
            .grpc(tuning(from))
            .dropIn(dropIn(from, target));
    if (target.isSrv()) {
      to.discover(
          DnsSrv.builderForName(target.path()).plaintext(from.sslContext() == null).build());
    } else {
      to.endpoints(target.addresses());
    }
    if (from.sslContext() != null || hasHttps(from, target)) {
      to.tls(tls(from, target));
    }
    if (hasLogin(from)) {
      to.user(from.user().toString(UTF_8), from.password().toString(UTF_8));
    }
    if (from.maxInboundMessageSize() != null) {
      to.maxResponseBytes(from.maxInboundMessageSize());
    }
    BridgeProperties.slotPrefix().ifPresent(to::slotPrefix);
    UnusedSettings.log(from, target);
    return to;
  }

  private static DropInSettings dropIn(ClientBuilder from, GrpcTarget target) {
    Duration pingInterval =
        from.keepaliveTime() == null
            ? JetcdCalls.NO_TIMEOUT
            : JetcdCalls.validTimeout(
                Collections.max(List.of(MIN_KEEPALIVE_TIME, from.keepaliveTime())));
    Duration pingTimeout =
        JetcdCalls.validTimeout(
            Objects.requireNonNullElse(from.keepaliveTimeout(), DEFAULT_KEEPALIVE_TIMEOUT));
    Duration keepWarm =
        Objects.equals(from.keepaliveWithoutCalls(), true) ? pingInterval : JetcdCalls.NO_TIMEOUT;
    String authority = authority(from, target);
    RetrySettings retries = RetrySettings.of(from);
    return new DropInSettings(
        pingInterval.plus(pingTimeout),
        keepWarm,
        authority.isEmpty() ? null : checked(authority),
        scheduler -> retries.limit(scheduler::nanoTime));
  }

  private static String checked(String authority) {
    if (!authority.matches("([\\w.~-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?")) {
      throw new IllegalArgumentException("authority must be a host, with or without a port");
    }
    return authority;
  }

  static boolean hasLogin(ClientBuilder from) {
    return Stream.of(from.user(), from.password())
        .allMatch(part -> part != null && !part.isEmpty());
  }

  /**
   * Copies the call settings, except for the timeout. A timeout that is set on the connection would
   * also apply to Rondo's internal calls, so {@link CallLimits} sets it only for the application's
   * calls.
   */
  static void calls(ClientBuilder from, CallSettings.Builder to) {
    to.waitForReady(from.waitForReady())
        .batching(BridgeProperties.isBatching())
        .executor(from.executorService());
    BridgeProperties.exactlyOnce().ifPresent(to::exactlyOnce);
  }

  /** Looks at the endpoints too, because their target has lost the schemes. */
  private static boolean hasHttps(ClientBuilder from, GrpcTarget target) {
    return target.isHttps()
        || from.endpoints().stream().map(URI::getScheme).anyMatch("https"::equalsIgnoreCase);
  }

  private static Tls tls(ClientBuilder from, GrpcTarget target) {
    Tls.Builder tls = Tls.builder();
    if (from.sslContext() != null) {
      tls.nettyContext(NettySslContext.of(from.sslContext()));
    }
    String authority = authority(from, target);
    if (!authority.isEmpty()) {
      // Strip the port and any IPv6 brackets.
      tls.serverName(authority.replaceAll("^\\[|]?:\\d+$|]$", ""));
    }
    return tls.build();
  }

  /** Returns the HTTP/2 authority to use for all members, or an empty string if none is set. */
  private static String authority(ClientBuilder from, GrpcTarget target) {
    return Objects.toString(from.authority(), target.isDns() ? "" : target.authority());
  }

  private static GrpcTuning tuning(ClientBuilder from) {
    GrpcTuning.Builder tuning = GrpcTuning.builder();
    interceptors(from.headers(), from.interceptors()).forEach(tuning::interceptor);
    interceptors(from.authHeaders(), from.authInterceptors())
        .forEach(each -> tuning.interceptor(new LoginInterceptor(each)));
    if (from.interceptors() != null || from.authInterceptors() != null) {
      // gRPC calls the last interceptor first, so the application's interceptors see converted
      // messages.
      tuning.interceptor(new JetcdMessageInterceptor());
    }
    return tuning.build();
  }

  private static List<ClientInterceptor> interceptors(
      Map<Metadata.Key<?>, Object> headers, @Nullable List<ClientInterceptor> given) {
    List<ClientInterceptor> all = new ArrayList<>();
    headers.forEach((name, value) -> all.add(attaching(name, value)));
    all.addAll(given == null ? List.of() : given);
    return all;
  }

  @SuppressWarnings("unchecked") // the map's type does not tie a value's type to its key
  private static ClientInterceptor attaching(Metadata.Key<?> name, Object value) {
    Metadata header = new Metadata();
    header.put((Metadata.Key<Object>) name, value);
    return MetadataUtils.newAttachHeadersInterceptor(header);
  }

  /** Applies an interceptor only to {@code Authenticate} requests. */
  private record LoginInterceptor(ClientInterceptor interceptor) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return method.getFullMethodName().endsWith("/Authenticate")
          ? interceptor.interceptCall(method, options, next)
          : next.newCall(method, options);
    }
  }
}
