package io.etcd.jetcd;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.jetcd.client.BridgedClient;
import dev.rondo.etcd.jetcd.settings.GrpcTarget;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Configures and builds a {@link Client}. Not thread-safe.
 *
 * <pre>{@code
 * Client client =
 *     Client.builder()
 *         .endpoints("http://etcd-1:2379", "http://etcd-2:2379", "http://etcd-3:2379")
 *         .build();
 * }</pre>
 *
 * <p>Each setting also has a getter, which has the setting's name and no parameters. A getter
 * returns null if the setting has no value.
 */
public final class ClientBuilder implements Cloneable {
  // These collections are never modified in place, so copies of the builder can share them.
  private List<URI> endpoints = List.of();
  private Map<Metadata.Key<?>, Object> headers = Map.of();
  private Map<Metadata.Key<?>, Object> authHeaders = Map.of();
  private List<ClientInterceptor> interceptors;
  private List<ClientInterceptor> authInterceptors;
  private String target;
  private boolean isUsingVertx;
  private ByteSequence user;
  private ByteSequence password;
  private ByteSequence namespace = ByteSequence.EMPTY;
  private ExecutorService executorService;
  private String authority;
  private SslContext sslContext;
  private Integer maxInboundMessageSize;
  private boolean waitForReady = true;
  private Duration retryMaxDuration;
  private String loadBalancerPolicy;
  private long retryDelay = 500;
  private long retryMaxDelay = 2500;
  private int retryMaxAttempts = 2;
  private ChronoUnit retryChronoUnit = ChronoUnit.MILLIS;
  private Duration keepaliveTime = Duration.ofSeconds(30);
  private Duration keepaliveTimeout = Duration.ofSeconds(10);
  private Boolean keepaliveWithoutCalls = true;
  private Duration connectTimeout;
  private boolean lazyInitialization = true;
  private boolean discovery;

  ClientBuilder() {}

  /** Sets the endpoints; see {@link #endpoints(Collection)}. */
  public ClientBuilder endpoints(String... urls) {
    return endpoints(Stream.of(urls).map(GrpcTarget::url).toList());
  }

  /** Sets the endpoints; see {@link #endpoints(Collection)}. */
  public ClientBuilder endpoints(URI... urls) {
    return endpoints(List.of(urls));
  }

  /** Sets the endpoints; see {@link #endpoints(Collection)}. */
  public ClientBuilder endpoints(Iterable<URI> urls) {
    List<URI> all = new ArrayList<>();
    urls.forEach(all::add);
    return endpoints(all);
  }

  /**
   * Sets the endpoints, replacing any earlier endpoints or target. If any URL has the scheme {@code
   * https}, the client uses TLS for all endpoints. Without an {@link #sslContext(SslContext)}, it
   * then trusts the CAs in the JDK's trust store.
   *
   * @throws IllegalArgumentException if {@code urls} is empty, or if a URL has no host
   */
  public ClientBuilder endpoints(Collection<URI> urls) {
    target = GrpcTarget.textOf(urls, authority);
    endpoints = List.copyOf(urls);
    return this;
  }

  public Collection<URI> endpoints() {
    return endpoints;
  }

  /**
   * Sets the endpoints as a gRPC target: {@code ip:///host:port,host:port}, {@code
   * dns+srv:///name}, {@code dns:///host:port}, {@code host:port} or a URL.
   */
  public ClientBuilder target(String text) {
    Preconditions.checkArgument(
        text != null && !text.isEmpty(), "target must name at least one endpoint");
    target = text;
    endpoints = List.of();
    return this;
  }

  public String target() {
    return target;
  }

  /**
   * Sets the user name for authentication. The client authenticates only if you also set a {@link
   * #password(ByteSequence)}.
   */
  public ClientBuilder user(ByteSequence value) {
    user = requireNonNull(value, "user");
    return this;
  }

  public ByteSequence user() {
    return user;
  }

  /** Sets the password for authentication. */
  public ClientBuilder password(ByteSequence value) {
    password = requireNonNull(value, "password");
    return this;
  }

  public ByteSequence password() {
    return password;
  }

  /**
   * Sets a prefix that the client adds to all keys, lock names and election names. The default is
   * no prefix.
   */
  public ClientBuilder namespace(ByteSequence value) {
    namespace = requireNonNull(value, "namespace");
    return this;
  }

  public ByteSequence namespace() {
    return namespace;
  }

  /**
   * Sets the executor on which futures are completed, and their callbacks run. Closing the client
   * does not shut the executor down.
   */
  public ClientBuilder executorService(ExecutorService value) {
    executorService = requireNonNull(value, "executorService");
    return this;
  }

  public ExecutorService executorService() {
    return executorService;
  }

  /**
   * Sets the HTTP/2 authority for all requests: a host, with or without a port. With TLS, every
   * member's certificate must be valid for that host.
   */
  public ClientBuilder authority(String value) {
    authority = value;
    return this;
  }

  public String authority() {
    return authority;
  }

  /**
   * Enables TLS with the given context. Without a context, the client uses TLS only for {@code
   * https} URLs, and trusts the CAs in the JDK's trust store.
   */
  public ClientBuilder sslContext(SslContext value) {
    sslContext = value;
    return this;
  }

  /** Enables TLS with a new gRPC client context, which {@code settings} configures. */
  public ClientBuilder sslContext(Consumer<SslContextBuilder> settings) throws SSLException {
    SslContextBuilder context = GrpcSslContexts.forClient();
    settings.accept(context);
    return sslContext(context.build());
  }

  public SslContext sslContext() {
    return sslContext;
  }

  /**
   * Sets the maximum size of a response, in bytes. By default, a response may take up half of the
   * JVM's memory, whereas jetcd's default is 4 MiB.
   */
  public ClientBuilder maxInboundMessageSize(Integer value) {
    maxInboundMessageSize = value;
    return this;
  }

  public Integer maxInboundMessageSize() {
    return maxInboundMessageSize;
  }

  /**
   * Sets whether calls wait while no endpoint is reachable, instead of failing. The default is
   * true. If a timeout is set, it limits the wait.
   */
  public ClientBuilder waitForReady(boolean value) {
    waitForReady = value;
    return this;
  }

  public boolean waitForReady() {
    return waitForReady;
  }

  /**
   * Sets how long a call may be retried, measured from its first failure. An attempt that is in
   * flight at that time is not cancelled. By default, there is no such limit.
   */
  public ClientBuilder retryMaxDuration(Duration value) {
    retryMaxDuration = value;
    return this;
  }

  /**
   * Sets how long a call may be retried, as ISO-8601 text such as {@code PT30S}.
   *
   * @deprecated exists for code that was written for jetcd 0.5; use {@link
   *     #retryMaxDuration(Duration)}
   */
  @Deprecated
  public ClientBuilder retryMaxDuration(String text) {
    retryMaxDuration = text == null ? null : Duration.parse(text);
    return this;
  }

  public Duration retryMaxDuration() {
    return retryMaxDuration;
  }

  /**
   * Has no effect: writes go to the leader, and reads go to all members round-robin. If you set a
   * policy, {@link #build} logs a warning.
   */
  public ClientBuilder loadBalancerPolicy(String value) {
    loadBalancerPolicy = requireNonNull(value, "loadBalancerPolicy");
    return this;
  }

  public String loadBalancerPolicy() {
    return loadBalancerPolicy;
  }

  /**
   * Has no effect: the client uses its own, shorter backoff between retries. If you change this
   * setting, {@link #build} logs a warning.
   */
  public ClientBuilder retryDelay(long value) {
    retryDelay = value;
    return this;
  }

  public long retryDelay() {
    return retryDelay;
  }

  /**
   * Sets the delay that determines how long a call is retried, in the unit {@link
   * #retryChronoUnit(ChronoUnit)}. The default is 2500.
   *
   * <p>The client uses its own backoff between retries. It keeps retrying for at least twice this
   * delay multiplied by {@link #retryMaxAttempts(int)}, which is 10 s by default, unless {@link
   * #retryMaxDuration(Duration)} is shorter.
   */
  public ClientBuilder retryMaxDelay(long value) {
    retryMaxDelay = value;
    return this;
  }

  public long retryMaxDelay() {
    return retryMaxDelay;
  }

  /**
   * Sets the minimum number of times that a call is retried after a temporary error. The default is
   * 2. Use 0 for no retries, and -1 for no limit. Regardless of this setting, a put, delete or
   * transaction that may already have been applied is retried only with {@code withAutoRetry()} or
   * the system property {@code rondo.jetcd.exactlyOnce}.
   *
   * <p>The call may be retried more often; see {@link #retryMaxDelay(long)}. Retries that are
   * caused by etcd elections, stalled members or {@code too many requests} errors are not limited
   * by this setting.
   */
  public ClientBuilder retryMaxAttempts(int value) {
    retryMaxAttempts = value;
    return this;
  }

  public int retryMaxAttempts() {
    return retryMaxAttempts;
  }

  /** Sets the unit of {@link #retryMaxDelay(long)}. The default is milliseconds. */
  public ClientBuilder retryChronoUnit(ChronoUnit value) {
    retryChronoUnit = value;
    return this;
  }

  public ChronoUnit retryChronoUnit() {
    return retryChronoUnit;
  }

  /**
   * Sets how long a write that has already been sent waits for a member that has stopped
   * responding. The write waits for this time plus the {@link #keepaliveTimeout(Duration)}, and
   * then fails with {@code UNAVAILABLE}, although it may have been applied. With the system
   * property {@code rondo.jetcd.exactlyOnce}, the write fails over to another member without this
   * wait.
   *
   * <p>The default is 30 s. As in gRPC, a value below 10 s counts as 10 s. With null, the write
   * waits without a limit.
   */
  public ClientBuilder keepaliveTime(Duration value) {
    keepaliveTime = value;
    return this;
  }

  public Duration keepaliveTime() {
    return keepaliveTime;
  }

  /**
   * Sets the time that is added to the {@link #keepaliveTime(Duration)} before the client gives up
   * on a member that has stopped responding. The default is 10 s. With null, gRPC's default of 20 s
   * applies.
   */
  public ClientBuilder keepaliveTimeout(Duration value) {
    keepaliveTimeout = value;
    return this;
  }

  public Duration keepaliveTimeout() {
    return keepaliveTimeout;
  }

  /**
   * Sets whether idle TCP connections are probed once per {@link #keepaliveTime(Duration)}. The
   * default is true. Regardless of this setting, they are probed at least once a minute.
   */
  public ClientBuilder keepaliveWithoutCalls(Boolean value) {
    keepaliveWithoutCalls = value;
    return this;
  }

  public Boolean keepaliveWithoutCalls() {
    return keepaliveWithoutCalls;
  }

  /**
   * Has no effect: each connection attempt times out after 3 s, and is then retried. Calls do not
   * wait for one endpoint while another endpoint is connected. If you set a timeout, {@link #build}
   * logs a warning.
   */
  public ClientBuilder connectTimeout(Duration value) {
    connectTimeout = value;
    return this;
  }

  public Duration connectTimeout() {
    return connectTimeout;
  }

  /**
   * Has no effect: the client always connects in the background. This setting exists for code that
   * was written for jetcd 0.5.0. If you set it to false, {@link #build} logs a warning.
   */
  public ClientBuilder lazyInitialization(boolean value) {
    lazyInitialization = value;
    return this;
  }

  public boolean lazyInitialization() {
    return lazyInitialization;
  }

  /**
   * Declares that the only endpoint is a DNS SRV name, such as {@code
   * _etcd-client._tcp.example.com}. This setting exists for code that was written for jetcd 0.5.
   * The client recognizes an SRV name by its form, so the setting only causes a warning if it is
   * true and no SRV name was given.
   */
  public ClientBuilder discovery(boolean value) {
    discovery = value;
    return this;
  }

  public boolean discovery() {
    return discovery;
  }

  /** Adds a header to all calls. */
  public ClientBuilder header(String name, String value) {
    return headers(with(headers, name, value));
  }

  /** Sets the headers for all calls, replacing any that were added earlier. */
  public ClientBuilder headers(Map<Metadata.Key<?>, Object> all) {
    headers = Map.copyOf(all);
    return this;
  }

  public Map<Metadata.Key<?>, Object> headers() {
    return headers;
  }

  /**
   * Adds gRPC interceptors for all calls. They also see the calls that the client makes by itself,
   * such as the probes that check on members.
   */
  public ClientBuilder interceptor(ClientInterceptor first, ClientInterceptor... more) {
    return interceptors(with(interceptors, first, more));
  }

  /** Sets the gRPC interceptors for all calls, replacing any that were added earlier. */
  public ClientBuilder interceptors(List<ClientInterceptor> all) {
    interceptors = List.copyOf(all);
    return this;
  }

  public List<ClientInterceptor> interceptors() {
    return interceptors;
  }

  /** Adds a header to authentication requests only. */
  public ClientBuilder authHeader(String name, String value) {
    return authHeaders(with(authHeaders, name, value));
  }

  /** Sets the headers for authentication requests, replacing any that were added earlier. */
  public ClientBuilder authHeaders(Map<Metadata.Key<?>, Object> all) {
    authHeaders = Map.copyOf(all);
    return this;
  }

  public Map<Metadata.Key<?>, Object> authHeaders() {
    return authHeaders;
  }

  /** Adds gRPC interceptors for authentication requests only. */
  public ClientBuilder authInterceptors(ClientInterceptor first, ClientInterceptor... more) {
    return authInterceptors(with(authInterceptors, first, more));
  }

  /**
   * Sets the gRPC interceptors for authentication requests, replacing any that were added earlier.
   */
  public ClientBuilder authInterceptors(List<ClientInterceptor> all) {
    authInterceptors = List.copyOf(all);
    return this;
  }

  public List<ClientInterceptor> authInterceptors() {
    return authInterceptors;
  }

  private static Map<Metadata.Key<?>, Object> with(
      Map<Metadata.Key<?>, Object> earlier, String name, String value) {
    Map<Metadata.Key<?>, Object> all = new HashMap<>(earlier);
    all.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return all;
  }

  private static List<ClientInterceptor> with(
      List<ClientInterceptor> earlier, ClientInterceptor first, ClientInterceptor[] more) {
    List<ClientInterceptor> all = new ArrayList<>(earlier == null ? List.of() : earlier);
    all.add(first);
    Collections.addAll(all, more);
    return all;
  }

  /**
   * Has no effect, because this implementation does not use Vert.x. If you call this method, {@link
   * #build} logs a warning.
   */
  public ClientBuilder useVertx() {
    isUsingVertx = true;
    return this;
  }

  public boolean isUsingVertx() {
    return isUsingVertx;
  }

  /** Returns an independent builder with the same settings. */
  public ClientBuilder copy() {
    try {
      return (ClientBuilder) clone();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Builds the client, which connects in the background. Close the client when you no longer need
   * it.
   *
   * @throws IllegalStateException if neither endpoints nor a target have been set, or if the real
   *     jetcd is also on the class path
   * @throws IllegalArgumentException if the target's scheme is not supported
   */
  public Client build() {
    return BridgedClient.connect(this);
  }
}
