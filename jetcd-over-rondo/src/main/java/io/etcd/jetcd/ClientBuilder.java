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
 * Builds a {@link Client}. Not safe for use by many threads.
 *
 * <p>A method without a parameter returns the setting of its name, or null if that has no value.
 */
public final class ClientBuilder implements Cloneable {
  // No collection is changed in place, so that copies of the builder can share them.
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
   * Sets the endpoints, in place of a target. Only their hosts and ports count.
   *
   * @throws IllegalArgumentException if there is none, or one has no host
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

  /** Sets the user to log in as. Needs a {@link #password(ByteSequence)}. */
  public ClientBuilder user(ByteSequence value) {
    user = requireNonNull(value, "user");
    return this;
  }

  public ByteSequence user() {
    return user;
  }

  /** Sets the password of the user. */
  public ClientBuilder password(ByteSequence value) {
    password = requireNonNull(value, "password");
    return this;
  }

  public ByteSequence password() {
    return password;
  }

  /** Sets a prefix for all keys, locks and elections. */
  public ClientBuilder namespace(ByteSequence value) {
    namespace = requireNonNull(value, "namespace");
    return this;
  }

  public ByteSequence namespace() {
    return namespace;
  }

  /** Sets where futures complete. The client does not shut it down. */
  public ClientBuilder executorService(ExecutorService value) {
    executorService = requireNonNull(value, "executorService");
    return this;
  }

  public ExecutorService executorService() {
    return executorService;
  }

  /**
   * Sets the authority of all requests. With TLS, the certificates of all members must have its
   * host.
   */
  public ClientBuilder authority(String value) {
    authority = value;
    return this;
  }

  public String authority() {
    return authority;
  }

  /** Turns on TLS. Without a context there is none, whatever the scheme of the endpoints. */
  public ClientBuilder sslContext(SslContext value) {
    sslContext = value;
    return this;
  }

  /** Turns on TLS, with a context that {@code settings} configures. */
  public ClientBuilder sslContext(Consumer<SslContextBuilder> settings) throws SSLException {
    SslContextBuilder context = GrpcSslContexts.forClient();
    settings.accept(context);
    return sslContext(context.build());
  }

  public SslContext sslContext() {
    return sslContext;
  }

  /** Sets the greatest size of a response in bytes. By default there is no limit. */
  public ClientBuilder maxInboundMessageSize(Integer value) {
    maxInboundMessageSize = value;
    return this;
  }

  public Integer maxInboundMessageSize() {
    return maxInboundMessageSize;
  }

  /** Sets whether a call waits, within its timeout, while no endpoint can be reached. */
  public ClientBuilder waitForReady(boolean value) {
    waitForReady = value;
    return this;
  }

  public boolean waitForReady() {
    return waitForReady;
  }

  /** Ends the retries of a call this long after its first failure. Never ends an attempt. */
  public ClientBuilder retryMaxDuration(Duration value) {
    retryMaxDuration = value;
    return this;
  }

  /**
   * Limits retries to a time given as text, such as {@code PT30S}.
   *
   * @deprecated of jetcd 0.5; use {@link #retryMaxDuration(Duration)}
   */
  @Deprecated
  public ClientBuilder retryMaxDuration(String text) {
    retryMaxDuration = text == null ? null : Duration.parse(text);
    return this;
  }

  public Duration retryMaxDuration() {
    return retryMaxDuration;
  }

  /** Has no effect, which is logged: writes go to the leader, and reads to all members in turn. */
  public ClientBuilder loadBalancerPolicy(String value) {
    loadBalancerPolicy = requireNonNull(value, "loadBalancerPolicy");
    return this;
  }

  public String loadBalancerPolicy() {
    return loadBalancerPolicy;
  }

  /** Has no effect, which is logged: calls are retried sooner. */
  public ClientBuilder retryDelay(long value) {
    retryDelay = value;
    return this;
  }

  public long retryDelay() {
    return retryDelay;
  }

  /** Lets retries go on for twice this time for each of the {@link #retryMaxAttempts}. */
  public ClientBuilder retryMaxDelay(long value) {
    retryMaxDelay = value;
    return this;
  }

  public long retryMaxDelay() {
    return retryMaxDelay;
  }

  /** Sets how often a call is retried at least; 0 for never, and -1 for no limit. */
  public ClientBuilder retryMaxAttempts(int value) {
    retryMaxAttempts = value;
    return this;
  }

  public int retryMaxAttempts() {
    return retryMaxAttempts;
  }

  /** Sets the unit of {@link #retryMaxDelay}. */
  public ClientBuilder retryChronoUnit(ChronoUnit value) {
    retryChronoUnit = value;
    return this;
  }

  public ChronoUnit retryChronoUnit() {
    return retryChronoUnit;
  }

  /**
   * Sets how long a write waits at a silent member: this time, but at least ten seconds, and the
   * {@link #keepaliveTimeout}. With null it waits without a limit.
   */
  public ClientBuilder keepaliveTime(Duration value) {
    keepaliveTime = value;
    return this;
  }

  public Duration keepaliveTime() {
    return keepaliveTime;
  }

  /** Adds to the {@link #keepaliveTime}. */
  public ClientBuilder keepaliveTimeout(Duration value) {
    keepaliveTimeout = value;
    return this;
  }

  public Duration keepaliveTimeout() {
    return keepaliveTimeout;
  }

  /**
   * Sets whether unused connections are probed after each {@link #keepaliveTime}. They are probed
   * once a minute in any case.
   */
  public ClientBuilder keepaliveWithoutCalls(Boolean value) {
    keepaliveWithoutCalls = value;
    return this;
  }

  public Boolean keepaliveWithoutCalls() {
    return keepaliveWithoutCalls;
  }

  /**
   * Has no effect, which is logged: calls do not wait for one endpoint while another is connected.
   */
  public ClientBuilder connectTimeout(Duration value) {
    connectTimeout = value;
    return this;
  }

  public Duration connectTimeout() {
    return connectTimeout;
  }

  /** Of jetcd 0.5.0. Has no effect, which is logged: the client connects in the background. */
  public ClientBuilder lazyInitialization(boolean value) {
    lazyInitialization = value;
    return this;
  }

  public boolean lazyInitialization() {
    return lazyInitialization;
  }

  /** Of jetcd 0.5. Sets whether the only endpoint is the name of SRV records. */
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

  /** Sets the headers of all calls. */
  public ClientBuilder headers(Map<Metadata.Key<?>, Object> all) {
    headers = Map.copyOf(all);
    return this;
  }

  public Map<Metadata.Key<?>, Object> headers() {
    return headers;
  }

  /** Adds interceptors for all calls. */
  public ClientBuilder interceptor(ClientInterceptor first, ClientInterceptor... more) {
    return interceptors(with(interceptors, first, more));
  }

  /** Sets the interceptors for all calls. */
  public ClientBuilder interceptors(List<ClientInterceptor> all) {
    interceptors = List.copyOf(all);
    return this;
  }

  public List<ClientInterceptor> interceptors() {
    return interceptors;
  }

  /** Adds a header to logins. */
  public ClientBuilder authHeader(String name, String value) {
    return authHeaders(with(authHeaders, name, value));
  }

  /** Sets the headers of logins. */
  public ClientBuilder authHeaders(Map<Metadata.Key<?>, Object> all) {
    authHeaders = Map.copyOf(all);
    return this;
  }

  public Map<Metadata.Key<?>, Object> authHeaders() {
    return authHeaders;
  }

  /** Adds interceptors for logins. */
  public ClientBuilder authInterceptors(ClientInterceptor first, ClientInterceptor... more) {
    return authInterceptors(with(authInterceptors, first, more));
  }

  /** Sets the interceptors for logins. */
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

  /** Has no effect, which is logged: there is no Vert.x. */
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
   * Returns a client, which connects in the background.
   *
   * @throws IllegalStateException if there are no endpoints, or jetcd itself is on the class path
   *     too
   * @throws IllegalArgumentException if the target has a scheme that is not supported
   */
  public Client build() {
    return BridgedClient.connect(this);
  }
}
