package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.connector.ConnectionSettings;
import dev.rondo.etcd.balancer.discovery.EndpointSource;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.WriteSettings;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.login.UserCredentials;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import dev.rondo.etcd.balancer.transport.MessageMemory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Connection}, or a client that owns one. Not safe for use by many threads.
 *
 * @param <T> what {@link #build} returns: the connection, or a client that owns it
 */
public final class ConnectionBuilder<T> {
  private final Function<Connection, T> client;
  private Endpoints givenEndpoints = Endpoints.NONE;
  private @Nullable DnsSrv discovery;
  private @Nullable MemberSync memberSync;
  private List<InetSocketAddress> dnsServers = List.of();
  private boolean allowsNewCluster;
  private @Nullable Tls tls;
  private CallSettings calls = CallSettings.DEFAULT;
  private WriteSettings writes = WriteSettings.DEFAULT;
  private int maxResponseBytes = MessageMemory.maxResponseBytes();
  private ConnectionListener listener = event -> {};
  private final List<CallObserver> observers = new ArrayList<>();
  private @Nullable Executor executor;
  private PickPolicy policy = PickPolicy.QUICKEST;
  private LivenessSettings liveness = LivenessSettings.DEFAULT;
  private @Nullable Duration heartbeat; // null for the default
  private Duration connectTimeout = Duration.ofSeconds(3);
  private int maxConnectionsPerEndpoint = 7;
  private GrpcTuning tuning = GrpcTuning.builder().build();
  private @Nullable UserCredentials userCredentials;
  private @Nullable HttpProxy proxy;
  private String userAgent = UserAgent.RONDO;
  private @Nullable DropInSettings dropIn;
  private @Nullable Environment environment;

  ConnectionBuilder(Function<Connection, T> client) {
    this.client = client;
  }

  /** Sets the endpoints of the cluster; see {@link #endpoints(Collection)}. */
  public ConnectionBuilder<T> endpoints(String... urls) {
    return endpoints(Arrays.asList(Required.value("endpoints", urls)));
  }

  /** Sets the endpoints of the cluster; see {@link #endpoints(Collection)}. */
  public ConnectionBuilder<T> endpoints(URI... urls) {
    return endpoints(
        Arrays.stream(Required.value("endpoints", urls))
            .map(url -> Required.value("endpoints", url).toString())
            .toList());
  }

  /**
   * Sets the endpoints of the cluster.
   *
   * <p>An endpoint is a URL as {@link Endpoint} describes it, or {@code host:port}, or a host. If
   * it has no scheme, it gets that of the others. If none has one, it is {@code https} with {@link
   * #tls} settings, whether they are set before or after this call, and otherwise {@code http}.
   *
   * <p>Each string may be a list, such as {@code "10.0.0.1:2379,10.0.0.2:2379"}, separated by
   * commas, semicolons, spaces or line ends. Quotes, brackets around the list and a byte order mark
   * are ignored.
   *
   * @param urls at least one endpoint, without duplicates. All must have the same scheme.
   * @throws IllegalArgumentException if a rule is broken; the message names the endpoint
   */
  public ConnectionBuilder<T> endpoints(Collection<String> urls) {
    givenEndpoints = Endpoints.parse(urls, tls != null);
    return this;
  }

  /**
   * Finds the endpoints in DNS, and follows changes there. Calls that are made before the first DNS
   * response wait for it, within their timeout.
   */
  public ConnectionBuilder<T> discover(@Nullable DnsSrv srv) {
    discovery = srv;
    return this;
  }

  /**
   * Replaces the endpoints with those in the cluster's own member list, and follows changes to that
   * list. Off by default.
   */
  public ConnectionBuilder<T> followMembers(@Nullable MemberSync sync) {
    memberSync = sync;
    return this;
  }

  /**
   * Resolves host names and SRV records with these DNS servers. They are queried in order until one
   * responds, and names are not completed with a search list. By default, the servers and the
   * search list of the operating system are used.
   *
   * @param servers at least one, each with an IP address
   * @throws IllegalArgumentException if there is none, or if one has an unresolved host name
   */
  public ConnectionBuilder<T> dnsServers(InetSocketAddress... servers) {
    requireNonNull(servers, "servers");
    if (servers.length == 0) {
      throw new IllegalArgumentException("dnsServers must contain at least one server");
    }
    for (InetSocketAddress server : servers) {
      if (server.isUnresolved()) {
        throw new IllegalArgumentException(
            "a server in dnsServers must have an IP address, but was " + server);
      }
    }
    dnsServers = List.of(servers);
    return this;
  }

  /**
   * Connects to all endpoints through an HTTP proxy, with {@code CONNECT}. The proxy resolves their
   * host names, and TLS runs from this client to etcd. By default no proxy is used, whatever the
   * system properties and the environment say.
   *
   * @param url {@code http://host:port}, or {@code http://user:password@host:port} for Basic
   *     authentication, which is sent without TLS. The scheme is optional.
   * @throws IllegalArgumentException if {@code url} has another form
   */
  public ConnectionBuilder<T> httpProxy(String url) {
    proxy = HttpProxy.parse(Required.text("httpProxy", url));
    return this;
  }

  /**
   * Accepts a new cluster ID once most members report it, or the only one does. The ID changes when
   * etcd is restored from a backup as a new cluster. This setting also lets SRV records that name
   * only new hosts lead to another cluster, unless the client uses {@link #followMembers}.
   *
   * <p>By default, all endpoints have to report the new ID, and they must lead to at least two
   * members. Until then the ID is rejected with {@link Code#CLUSTER_ID_MISMATCH}, because an
   * address may now belong to a different cluster.
   *
   * <p>With or without this setting, endpoints that have never led to the old cluster cannot
   * outvote those that have, and a configured endpoint that still answers with the old ID prevents
   * the switch. With {@link #followMembers}, the endpoints of the latest member list vote.
   *
   * @param allow false by default
   */
  public ConnectionBuilder<T> allowNewCluster(boolean allow) {
    allowsNewCluster = allow;
    return this;
  }

  /** Sets the TLS settings. The default for {@code https} endpoints is {@link Tls#system}. */
  public ConnectionBuilder<T> tls(@Nullable Tls tls) {
    this.tls = tls;
    return this;
  }

  /**
   * Logs in as {@code user} before the first call, and again whenever a server refuses the token.
   *
   * <p>Without TLS, the password is sent in plaintext. If authentication is disabled in the
   * cluster, calls are made without a token.
   *
   * <p>Name and password may be the whole contents of files. If the server refuses them, they are
   * tried without line ends after them and a byte order mark before them.
   *
   * @param user the name, not empty
   * @param password not empty; the connection makes a copy, and erases that copy when it is closed
   * @throws IllegalStateException if a {@link #token} is set
   */
  public ConnectionBuilder<T> user(String user, char[] password) {
    return credentials(
        UserCredentials.password(
            Required.value("user", user), Required.value("password", password)));
  }

  /**
   * Logs in as {@code user}; see {@link #user(String, char[])}. Unlike an array, a string cannot be
   * erased.
   */
  public ConnectionBuilder<T> user(String user, String password) {
    return user(user, Required.value("password", password).toCharArray());
  }

  /**
   * Logs in as {@code user} with the password in a file, which is read now and for each login; see
   * {@link #userFrom(Supplier)}.
   *
   * @param passwordFile text in UTF-8, or in UTF-16 with a byte order mark, at most 64 KiB; line
   *     ends after it are ignored
   * @throws IllegalArgumentException if the file cannot be read, is empty or is no such text
   */
  public ConnectionBuilder<T> userFrom(String user, Path passwordFile) {
    return credentials(
        UserCredentials.passwordFrom(
            Required.value("user", user), Required.file("passwordFile", passwordFile)));
  }

  /** Logs in with the name and the password in two files; see {@link #userFrom(String, Path)}. */
  public ConnectionBuilder<T> userFrom(Path userFile, Path passwordFile) {
    return credentials(
        UserCredentials.passwordFrom(
            Required.file("userFile", userFile), Required.file("passwordFile", passwordFile)));
  }

  /**
   * Logs in as {@link #user(String, char[])} does, but asks {@code supplier} for each login, so
   * that name and password may change while the connection is open.
   *
   * <p>If the server refuses them, or the supplier throws or returns null, it is asked again after
   * a pause that grows from 0.5 to 8 s. Calls wait meanwhile, and after their timeout fail with
   * {@link Code#AUTH_FAILED} or {@link Code#UNAUTHENTICATED}. The message of the supplier's
   * exception is never shown, because it may quote a secret.
   *
   * @param supplier called by one thread of the connection at a time. It may block, and is
   *     interrupted after 30 s or when the connection is closed. It must not use this connection.
   * @throws IllegalStateException if a {@link #token} is set
   */
  public ConnectionBuilder<T> userFrom(Supplier<UserPassword> supplier) {
    Objects.requireNonNull(supplier, "supplier");
    return credentials(UserCredentials.passwordFrom(supplier, UserPassword::toAccount));
  }

  /**
   * Sends this token with every call, for example a JSON Web Token that was issued elsewhere. The
   * token is never renewed: when a server refuses it, calls fail with the server's error code.
   *
   * @param token not empty, of visible ASCII characters; white space around them is ignored
   * @throws IllegalStateException if a {@link #user(String, char[]) user} is set
   */
  public ConnectionBuilder<T> token(String token) {
    return credentials(UserCredentials.token(Required.value("token", token)));
  }

  /**
   * Sends the token in a file, which is read now and whenever a token is needed; see {@link
   * #tokenFrom(Supplier)}.
   *
   * @param file visible ASCII characters, at most 64 KiB; white space around them is ignored
   * @throws IllegalArgumentException if the file cannot be read, is empty or is no such text
   */
  public ConnectionBuilder<T> tokenFrom(Path file) {
    return credentials(UserCredentials.tokenFrom(Required.file("the token file", file)));
  }

  /**
   * Sends a token from {@code supplier} with every call. It is asked before the first call and
   * whenever a server refuses the token, at most every 500 ms. Calls wait for a valid token within
   * their timeout.
   *
   * @param supplier returns visible ASCII characters; called like that of {@link
   *     #userFrom(Supplier)}
   * @throws IllegalStateException if a {@link #user(String, char[]) user} is set
   */
  public ConnectionBuilder<T> tokenFrom(Supplier<String> supplier) {
    Objects.requireNonNull(supplier, "supplier");
    return credentials(UserCredentials.tokenFrom(supplier));
  }

  private ConnectionBuilder<T> credentials(UserCredentials given) {
    if (userCredentials != null && !userCredentials.name().equals(given.name())) {
      throw new IllegalStateException(
          "a user and a token cannot be combined, but the builder was given both "
              + userCredentials.builderMethod()
              + " and "
              + given.builderMethod()
              + "; remove one of them");
    }
    userCredentials = given;
    return this;
  }

  /** Changes the default call settings of all clients over this connection. */
  public ConnectionBuilder<T> calls(Consumer<CallSettings.Builder> changes) {
    calls = calls.with(changes);
    return this;
  }

  /**
   * Makes all puts, deletes and transactions {@linkplain CallSettings.Builder#exactlyOnce exactly
   * once}.
   */
  public ConnectionBuilder<T> exactlyOnce() {
    return calls(call -> call.exactlyOnce(true));
  }

  /**
   * Sends concurrent calls of single keys {@linkplain CallSettings.Builder#batching in batches}.
   * The writes of a batch share a revision.
   */
  public ConnectionBuilder<T> batching() {
    return calls(call -> call.batching(true));
  }

  /**
   * Sets where the slots of exactly-once writes are stored. No namespace is added to this prefix,
   * so namespaces do not see the slots unless it begins with theirs. Watches and caches of this
   * connection leave out all keys with this prefix, unless their range lies inside it.
   *
   * @param prefix ends with a slash, and has no other keys; {@code _rondo/slots/} by default
   */
  public ConnectionBuilder<T> slotPrefix(String prefix) {
    String text = Required.text("slotPrefix", prefix);
    if (text.length() < 2 || !text.endsWith("/")) {
      throw new IllegalArgumentException(
          "slotPrefix must be a name followed by a slash, but was \"" + text + '"');
    }
    writes = new WriteSettings(KeyRange.prefix(text), writes.maxTxnOps());
    return this;
  }

  /**
   * Puts the name of the application before Rondo's own in the user agent of all calls, which is
   * then like {@code shop/1.2 rondo/1.0.0 grpc-java-netty/1.70.0}. Proxies log it, and the
   * companion's console tells clients apart by it.
   *
   * @param application printable ASCII, such as {@code shop/1.2}
   */
  public ConnectionBuilder<T> userAgent(String application) {
    userAgent = UserAgent.of(Required.text("userAgent", application));
    return this;
  }

  /**
   * Tells the client the {@code --max-txn-ops} of the servers, which they do not report.
   * Exactly-once writes and {@code transact} refuse larger transactions without sending them, and
   * batches stay within the limit.
   *
   * @param limit at least 4; 128 by default, as in etcd
   */
  public ConnectionBuilder<T> maxTxnOps(int limit) {
    requireAtLeast("maxTxnOps", 4, limit);
    writes = new WriteSettings(writes.slots(), limit);
    return this;
  }

  /** Sets the listener that is notified of the events of the connection. */
  public ConnectionBuilder<T> listener(ConnectionListener listener) {
    this.listener = requireNonNull(listener, "listener");
    return this;
  }

  /** Adds an observer of calls, for metrics and traces. There may be several. */
  public ConnectionBuilder<T> observer(CallObserver observer) {
    observers.add(Objects.requireNonNull(observer, "observer"));
    return this;
  }

  /**
   * Completes futures and calls listeners on {@code executor}. The connection does not shut it
   * down. By default, this happens on a pool of the connection, which grows as needed.
   *
   * <p>If {@code executor} rejects a task, or runs it on the submitting thread, the pool runs the
   * task instead. So it does with the tasks that still wait in an {@code ExecutorService} which was
   * shut down. The executor must not drop tasks in any other way, because a future would then never
   * complete. Blocking calls and deadlines do not depend on the executor. A callback that waits for
   * a future of this client needs another thread of the executor.
   */
  public ConnectionBuilder<T> executor(@Nullable Executor executor) {
    this.executor = executor;
    return this;
  }

  /**
   * Sets the maximum size of a response. Larger responses are refused.
   *
   * <p>The limit must allow for the largest watch response. etcd puts as many events into one as
   * fit into its {@code --max-request-bytes} plus 512 KiB (2 MiB by default). A single event may be
   * larger: with the previous value, up to twice {@code --max-request-bytes}. 4 MiB are enough for
   * etcd's defaults.
   *
   * @param bytes at least 1; by default half of the JVM's memory for messages, which is usually the
   *     heap's maximum, and less than 2 GiB
   */
  public ConnectionBuilder<T> maxResponseBytes(int bytes) {
    requireAtLeast("maxResponseBytes", 1, bytes);
    maxResponseBytes = bytes;
    return this;
  }

  /**
   * Sets how calls are distributed over the endpoints. The default is {@link PickPolicy#QUICKEST}.
   */
  public ConnectionBuilder<T> policy(PickPolicy policy) {
    this.policy = requireNonNull(policy, "policy");
    return this;
  }

  /**
   * Sets the timeout for one attempt to connect to an endpoint. The timeout covers the TCP
   * connection, the proxy and TLS handshakes, and the member's response to a first small request.
   * It does not cover the DNS lookup. After a timeout, the client tries again in the background.
   *
   * <p>This setting does not limit how long a call waits for a connection. The {@linkplain
   * CallSettings.Builder#timeout call timeout} does that.
   *
   * <p>If a member completes the handshakes but does not respond in time, it may only be busy. The
   * client then doubles the timeout for each further attempt, up to four times the configured
   * value. Whatever the value, Netty ends a TLS handshake after 10 s.
   *
   * @param timeout between 100 ms and one hour; 3 s by default
   * @throws IllegalArgumentException if {@code timeout} is outside that range
   */
  public ConnectionBuilder<T> connectTimeout(Duration timeout) {
    requireNonNull(timeout, "timeout");
    requireTick("connectTimeout", timeout);
    connectTimeout = timeout;
    return this;
  }

  /**
   * Sets the liveness check, which disconnects an endpoint that seems connected but does not
   * respond.
   *
   * <p>If no data arrives from an endpoint for {@code threshold} while a call waits there, the
   * endpoint is probed. If it is slow to respond while another endpoint responds, reads and new
   * calls go elsewhere. If it does not respond within {@code probe}, it is disconnected: calls in
   * flight there fail or are retried by the usual rules. But as long as no other connection
   * responds, writes keep waiting there.
   *
   * <p>An endpoint gets more time if it is distant or transfers large messages, if no other
   * endpoint responds either, and while this process gets no CPU time. The manual's page "The
   * liveness check" has the details.
   *
   * <p>Shorter times disconnect a frozen member sooner, but also a healthy one that has no CPU time
   * or network for that long. On a network that loses packets, a {@code probe} of 3 s lets writes
   * outlast a stall instead of ending with an unknown outcome.
   *
   * @param threshold 100 ms, the default, to one hour
   * @param probe 100 ms to one hour; 500 ms by default
   */
  public ConnectionBuilder<T> liveness(Duration threshold, Duration probe) {
    requireNonNull(threshold, "threshold");
    requireNonNull(probe, "probe");
    requireTick("threshold", threshold);
    requireTick("probe", probe);
    liveness = new LivenessSettings(threshold, probe);
    return this;
  }

  /**
   * Sets how often the member that serves the watches has to confirm that it is current. If it does
   * not, and another member does, the watches move there. So a member that fails delays their
   * events by no more than this interval and about half a second.
   *
   * <p>A heartbeat is a linearizable read that counts one key. A connection needs one for all its
   * watches and caches, and none while its calls to that member show the same.
   *
   * @param interval 100 ms to one hour; by default one second, or the threshold of {@link
   *     #liveness} if that is longer
   */
  public ConnectionBuilder<T> heartbeat(Duration interval) {
    requireNonNull(interval, "interval");
    requireTick("interval", interval);
    heartbeat = interval;
    return this;
  }

  /**
   * Limits the connections that the client keeps for one endpoint. If an endpoint stands for
   * several members, as a Kubernetes service or a load balancer does, the client connects again in
   * the background until it has one connection to each. With 1 it does not look for them, and a
   * member that fails holds up all calls until the client has reconnected.
   *
   * @param count at least 1; 7 by default
   */
  public ConnectionBuilder<T> maxConnectionsPerEndpoint(int count) {
    requireAtLeast("maxConnectionsPerEndpoint", 1, count);
    maxConnectionsPerEndpoint = count;
    return this;
  }

  /**
   * Sets the liveness check.
   *
   * @deprecated Use {@link #liveness}, which does the same. This name suggests gRPC's pings or the
   *     renewal of leases, and it sets neither.
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation is no dependency of ours
  public ConnectionBuilder<T> keepAlive(Duration threshold, Duration probe) {
    return liveness(threshold, probe);
  }

  private static void requireAtLeast(String name, int least, int value) {
    if (value < least) {
      throw new IllegalArgumentException(
          name + " must be at least " + least + ", but was " + value);
    }
  }

  private static void requireTick(String name, Duration duration) {
    if (duration.compareTo(Duration.ofMillis(100)) < 0
        || duration.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          name + " must be between 100 ms and 1 h, but was " + DurationText.of(duration));
    }
  }

  /** Adds gRPC interceptors, or customizes the gRPC channel. */
  public ConnectionBuilder<T> grpc(GrpcTuning tuning) {
    this.tuning = requireNonNull(tuning, "tuning");
    return this;
  }

  /**
   * Lets the connection take the place of another client library.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"InvalidBlockTag", "exports"}) // for the modules that can name the type
  public ConnectionBuilder<T> dropIn(DropInSettings settings) {
    dropIn = settings;
    return this;
  }

  /**
   * Runs the connection in a simulation.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"InvalidBlockTag", "exports"}) // for the modules that can name the type
  public ConnectionBuilder<T> environment(Environment simulated) {
    environment = simulated;
    return this;
  }

  /**
   * Returns the connection, or the client that owns it. Never blocks: the endpoints are connected
   * in the background.
   *
   * @throws IllegalStateException if there are neither endpoints nor a {@link #discover} setting,
   *     or both, or if there are TLS settings for plaintext endpoints, or a proxy for socket files
   * @throws EtcdException with {@link Code#INCOMPATIBLE_LIBRARY} if a class or method is missing
   */
  public T build() {
    EndpointSource source = source();
    EndpointSource.Srv srv = source.srv();
    var settings =
        new ConnectionSettings(
            calls,
            writes,
            maxResponseBytes,
            executor,
            policy,
            heartbeat == null ? liveness : liveness.withHeartbeat(heartbeat),
            connectTimeout,
            maxConnectionsPerEndpoint,
            tuning,
            userCredentials,
            proxy,
            dnsServers,
            srv != null && source.scheme().isSecure() ? srv.domain() : null,
            userAgent,
            dropIn,
            environment);
    return client.apply(ConnectionFactory.open(settings, source, tls, listener, observers));
  }

  private EndpointSource source() {
    List<Endpoint> endpoints = givenEndpoints.withDefault(tls != null);
    return new EndpointSource(
        scheme(endpoints),
        endpoints,
        discovery == null ? null : discovery.source(),
        memberSync == null ? null : memberSync.source(),
        allowsNewCluster);
  }

  private Endpoint.Scheme scheme(List<Endpoint> endpoints) {
    if (discovery != null) {
      if (!endpoints.isEmpty()) {
        throw new IllegalStateException(
            "endpoints(...) and discover(...) cannot be combined, but the builder was given both "
                + endpoints
                + " and "
                + discovery
                + "; remove one of them");
      }
      ConnectionFactory.checkTls(tls, discovery.scheme(), discovery);
      return discovery.scheme();
    }
    if (endpoints.isEmpty()) {
      throw new IllegalStateException(
          "a connection needs at least one endpoint, but none was configured");
    }
    return endpoints.get(0).scheme();
  }

  /** Returns the main settings, but no password and no token. */
  @Override
  public String toString() {
    return "ConnectionBuilder[endpoints=%s, discovery=%s, tls=%s, hasCredentials=%s, calls=%s]"
        .formatted(givenEndpoints.list(), discovery, tls, userCredentials != null, calls);
  }
}
