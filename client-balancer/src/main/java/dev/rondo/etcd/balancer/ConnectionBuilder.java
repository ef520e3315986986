package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.balancer.channel.EndpointSource;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.connect.TlsSettingNames;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.WriteSettings;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Connection}, or a client that owns a connection. {@code Etcd.builder()} and
 * {@link Connection#builder()} both return this builder. Only the endpoints are required. Not
 * thread-safe.
 *
 * <pre>{@code
 * try (Etcd client =
 *     Etcd.builder()
 *         .endpoints(endpoints)
 *         .calls(call -> call.timeout(Duration.ofSeconds(5)))
 *         .build()) {
 *   client.kv().get("orders/17");
 * }
 * }</pre>
 *
 * @param <T> the type that {@link #build} returns: the connection, or a client that owns it
 */
public final class ConnectionBuilder<T> {
  private final Function<Connection, T> client;
  private Endpoints givenEndpoints = Endpoints.NONE;
  private @Nullable DnsSrv discovery;
  private boolean areEndpointsFromVariables; // or the discovery; the application may replace either
  private @Nullable MemberSync memberSync;
  private List<InetSocketAddress> dnsServers = List.of();
  private boolean allowsNewCluster;
  private @Nullable Tls tls;
  private TlsSettingNames tlsSettingNames = TlsSettingNames.OF_THE_BUILDER;
  private CallSettings calls = CallSettings.DEFAULT;
  private WriteSettings writes = WriteSettings.DEFAULT;
  private int maxResponseBytes = MessageMemory.maxResponseBytes();
  private ConnectionListener listener = event -> {};
  private final List<CallObserver> observers = new ArrayList<>();
  private @Nullable Executor executor;
  private PickPolicy policy = PickPolicy.QUICKEST;
  private LivenessSettings liveness = LivenessSettings.DEFAULT;
  private @Nullable Duration heartbeat; // null for the default
  private Duration connectTimeout = ConnectionSettings.DEFAULT_CONNECT_TIMEOUT;
  private int maxConnectionsPerEndpoint = 7;
  private GrpcTuning tuning = GrpcTuning.builder().build();
  private @Nullable UserCredentials userCredentials;
  private boolean isUserFromVariables; // the application may replace it with a token
  private @Nullable HttpProxy proxy;
  private String userAgent = UserAgent.RONDO;
  private @Nullable DropInSettings dropIn;
  private @Nullable Environment environment;

  ConnectionBuilder(Function<Connection, T> client) {
    this.client = client;
  }

  /**
   * Takes the endpoints, certificates, user and timeouts from this process's {@code ETCDCTL_*}
   * environment variables; see {@link #fromEnvironment(Map)}.
   */
  public ConnectionBuilder<T> fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /**
   * Takes settings from the environment variables of {@code etcdctl}. A variable that is set and
   * not empty replaces an earlier setting, and later calls of this builder override the variable.
   * If there are no endpoints yet, the client uses {@code 127.0.0.1:2379}, like {@code etcdctl}.
   *
   * <p>These variables are read, each with the prefix {@code ETCDCTL_}:
   *
   * <ul>
   *   <li>{@code ENDPOINTS}, or {@code DISCOVERY_SRV} with {@code DISCOVERY_SRV_NAME}. Discovery
   *       uses only the SRV records for TLS.
   *   <li>{@code CACERT}, {@code CERT}, {@code KEY} and {@code INSECURE_TRANSPORT}.
   *   <li>{@code USER} and {@code PASSWORD}.
   *   <li>{@code DIAL_TIMEOUT} for the {@link #connectTimeout}, and {@code COMMAND_TIMEOUT} for the
   *       call timeout.
   * </ul>
   *
   * <p>For the differences from {@code etcdctl}, see the manual ({@code docs/guide/endpoints.md}).
   *
   * @param variables the values by their full names, such as {@code ETCDCTL_ENDPOINTS}
   * @throws IllegalArgumentException if a variable is malformed, or would weaken TLS. The message
   *     names the variable, and includes no secret. The builder is then unchanged.
   * @throws IllegalStateException if {@link #tls} settings are already set, because the variables
   *     could silently replace the CAs that they trust
   */
  public ConnectionBuilder<T> fromEnvironment(Map<String, String> variables) {
    var given = new EtcdctlVariables(requireNonNull(variables, "variables"));
    if (tls != null) {
      throw new IllegalStateException(
          "fromEnvironment() would replace the builder's TLS settings; call it only once, and before"
              + " tls(...)");
    }
    Optional<Tls> givenTls = given.tls();
    Optional<DnsSrv> srv = given.discovery();
    Optional<Endpoints> listed = given.endpoints();
    Optional<UserCredentials> user = given.user();
    Optional<Duration> dialTimeout = given.connectTimeout();
    calls = given.calls(calls).orElse(calls); // the last step that can throw

    connectTimeout = dialTimeout.orElse(connectTimeout);
    tls = givenTls.orElse(null);
    tlsSettingNames = EtcdctlVariables.TLS_NAMES;
    if (srv.isPresent() || listed.isPresent()) {
      discovery = srv.orElse(null);
      givenEndpoints = listed.orElse(Endpoints.NONE);
      areEndpointsFromVariables = true;
    } else if (discovery == null && givenEndpoints.list().isEmpty()) {
      endpoints(EtcdctlVariables.DEFAULT_ENDPOINT);
      areEndpointsFromVariables = true;
    }
    if (user.isPresent()) {
      userCredentials = user.get();
      isUserFromVariables = true;
    }
    return this;
  }

  private void dropEndpointsFromVariables() {
    if (areEndpointsFromVariables) {
      givenEndpoints = Endpoints.NONE;
      discovery = null;
      areEndpointsFromVariables = false;
    }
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
   * <p>An endpoint is a URL (see {@link Endpoint}), {@code host:port}, or just a host. An endpoint
   * without a scheme gets the scheme of the other endpoints. If no endpoint has a scheme, the
   * client uses {@code https} if you call {@link #tls}, before or after this method, and {@code
   * http} otherwise.
   *
   * <p>That default never sends a password or a token to another machine in plaintext. With
   * credentials and without TLS settings, {@link #build} therefore requires a scheme, unless all
   * endpoints and any {@link #httpProxy} are {@code localhost} or loopback addresses. {@link
   * #followMembers} then ignores a member list with remote hosts.
   *
   * <p>Each string may contain several endpoints, such as {@code "10.0.0.1:2379,10.0.0.2:2379"},
   * separated by commas, semicolons, spaces or line breaks. Quotes, brackets around the list and a
   * byte order mark are ignored.
   *
   * @param urls at least one endpoint, without duplicates. All endpoints must have the same scheme.
   * @throws IllegalArgumentException if the list is empty or invalid. The message includes the
   *     offending endpoint.
   */
  public ConnectionBuilder<T> endpoints(Collection<String> urls) {
    Endpoints parsed = Endpoints.parse(urls, tls != null);
    dropEndpointsFromVariables();
    givenEndpoints = parsed;
    return this;
  }

  /**
   * Discovers the endpoints through DNS SRV records, and keeps following changes to those records.
   * Use this method instead of {@code endpoints}. Calls that are made before the first DNS response
   * wait for that response, up to their timeout.
   */
  public ConnectionBuilder<T> discover(@Nullable DnsSrv srv) {
    if (srv != null) {
      dropEndpointsFromVariables();
    }
    discovery = srv;
    return this;
  }

  /**
   * Makes the client replace its endpoints with the client URLs from the cluster's member list, and
   * keep following changes to that list. This is off by default, and null turns it off.
   */
  public ConnectionBuilder<T> followMembers(@Nullable MemberSync sync) {
    memberSync = sync;
    return this;
  }

  /**
   * Sets the DNS servers that resolve host names and SRV records. The client queries the servers in
   * order until one responds, and does not append search domains to names. By default, the client
   * uses the operating system's DNS servers and search domains.
   *
   * @param servers at least one server, each with an IP address
   * @throws IllegalArgumentException if {@code servers} is empty, or contains an unresolved host
   *     name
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
   * Connects to all endpoints through an HTTP proxy, using {@code CONNECT} tunnels. The proxy
   * resolves the endpoints' host names, and TLS is end-to-end between this client and etcd. By
   * default, the client uses no proxy. It ignores the proxy settings in system properties and
   * environment variables.
   *
   * @param url {@code http://host:port}, or {@code http://user:password@host:port} for Basic
   *     authentication. The proxy credentials are sent without TLS. The scheme is optional.
   * @throws IllegalArgumentException if {@code url} has any other form
   */
  public ConnectionBuilder<T> httpProxy(String url) {
    proxy = HttpProxy.parse(Required.text("httpProxy", url));
    return this;
  }

  /**
   * Sets whether the client accepts a new cluster ID more readily. The ID can change because etcd
   * was restored from a backup, but also because an address has been reassigned to an unrelated
   * cluster. Until the client accepts a new ID, it rejects the members that report that ID with
   * {@link Code#CLUSTER_ID_MISMATCH}.
   *
   * <p>By default, the client accepts a new ID only if all endpoints report that ID, and the
   * endpoints lead to at least two different members. With {@linkplain #discover DNS discovery}, at
   * least one of the endpoints must also have led to the old cluster before.
   *
   * <p>If this setting is true, a majority of the members at the client's endpoints is enough. For
   * example, two of three members are enough, and so is the only member of a single-member cluster.
   * With DNS discovery, the client then also accepts a cluster on hosts that it has never used. The
   * risk is that a wrong DNS record or proxy can make the client switch to an unrelated cluster.
   *
   * <p>Even if this setting is true, the client rejects the new ID in two cases:
   *
   * <ul>
   *   <li>An endpoint still responds with the old ID.
   *   <li>Among the endpoints that used to lead to the old cluster, fewer than half report the new
   *       ID.
   * </ul>
   *
   * <p>With {@link #followMembers}, the endpoints that must report the new ID are the URLs in the
   * old cluster's last member list, so new hosts in DNS are not enough. If none of those URLs has
   * led to the old cluster, the client uses the endpoints from {@code endpoints} or {@code
   * discover} instead. For details, see "A new cluster ID" in the manual ({@code
   * docs/guide/backup-and-restore.md}).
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
    if (tlsSettingNames.equals(EtcdctlVariables.TLS_NAMES)) {
      tlsSettingNames = TlsSettingNames.OF_THE_BUILDER;
    }
    return this;
  }

  /**
   * Sets the names by which the advice in TLS errors refers to the TLS settings. This is for
   * frameworks whose users set properties instead of calling {@link Tls.Builder}.
   *
   * @param trust where the trusted CAs are set, in place of {@code Tls.Builder.trust(...)}
   * @param identity where the client certificate is set, in place of {@code
   *     Tls.Builder.identity(...)}
   * @param serverName where the server name is set, in place of {@code Tls.Builder.serverName(...)}
   */
  public ConnectionBuilder<T> tlsSettingNames(String trust, String identity, String serverName) {
    tlsSettingNames =
        new TlsSettingNames(
            Required.value("trust", trust),
            Required.value("identity", identity),
            Required.value("serverName", serverName));
    return this;
  }

  /**
   * Authenticates with a user name and a password. The client logs in before the first call, and
   * again whenever a server rejects its token.
   *
   * <p>With {@code http://} endpoints, the password is sent in plaintext. If authentication is
   * disabled in the cluster, calls are made without a token.
   *
   * <p>The name and the password are sent exactly as given, including any line break. To read a
   * password from a file, use {@link #userFrom(String, Path)}.
   *
   * @param user the user name; must not be empty
   * @param password must not be empty. The connection makes a copy, and erases that copy when it is
   *     closed.
   * @throws IllegalStateException if a {@link #token} is already set
   */
  public ConnectionBuilder<T> user(String user, char[] password) {
    return credentials(
        UserCredentials.password(
            Required.value("user", user), Required.value("password", password)));
  }

  /**
   * Authenticates with a user name and a password; see {@link #user(String, char[])}. Unlike an
   * array, a string cannot be erased from memory.
   */
  public ConnectionBuilder<T> user(String user, String password) {
    return user(user, Required.value("password", password).toCharArray());
  }

  /**
   * Authenticates as {@code user} with a password from a file. The file is read immediately, and
   * again for each login, so the password can be rotated. {@link #userFrom(Supplier)} describes
   * what happens if etcd rejects the password.
   *
   * @param passwordFile a text file of at most 64 KiB, in UTF-8. A leading byte order mark and
   *     trailing line breaks are ignored.
   * @throws IllegalArgumentException if the file cannot be read, is empty, or does not have this
   *     format
   */
  public ConnectionBuilder<T> userFrom(String user, Path passwordFile) {
    return credentials(
        UserCredentials.passwordFrom(
            Required.value("user", user), Required.file("passwordFile", passwordFile)));
  }

  /**
   * Authenticates with a user name and a password that are read from two files; see {@link
   * #userFrom(String, Path)}.
   */
  public ConnectionBuilder<T> userFrom(Path userFile, Path passwordFile) {
    return credentials(
        UserCredentials.passwordFrom(
            Required.file("userFile", userFile), Required.file("passwordFile", passwordFile)));
  }

  /**
   * Authenticates like {@link #user(String, char[])}, but calls {@code supplier} for each login, so
   * that the user name and the password can change while the connection is open.
   *
   * <p>If the server rejects the credentials, the client asks the supplier again after a backoff
   * that grows from 0.5 s to 8 s. If the supplier throws or returns null, the client asks it again
   * after 0.5 s. Your calls to etcd wait in the meantime. A call that times out fails with {@link
   * Code#AUTH_FAILED} if the credentials were rejected, or with {@link Code#UNAUTHENTICATED} if the
   * supplier failed. The client never shows the message of the supplier's exception, because it may
   * contain a secret.
   *
   * @param supplier is called on the connection's threads, by one thread at a time. It may block,
   *     and is interrupted after 30 s or when the connection is closed. It must not use this
   *     connection.
   * @throws IllegalStateException if a {@link #token} is already set
   */
  public ConnectionBuilder<T> userFrom(Supplier<UserPassword> supplier) {
    Objects.requireNonNull(supplier, "supplier");
    return credentials(UserCredentials.passwordFrom(supplier, UserPassword::toAccount));
  }

  /**
   * Sends this authentication token with every call, for example a JSON Web Token that was issued
   * elsewhere. The token is never renewed: when a server rejects it, calls fail with the server's
   * error code.
   *
   * @param token a non-empty string of visible ASCII characters. Surrounding white space is
   *     ignored.
   * @throws IllegalStateException if a {@link #user(String, char[]) user} is already set
   */
  public ConnectionBuilder<T> token(String token) {
    return credentials(UserCredentials.token(Required.value("token", token)));
  }

  /**
   * Authenticates with a token from a file. The file is read immediately, and again whenever the
   * client needs a new token; see {@link #tokenFrom(Supplier)}.
   *
   * @param file a file of at most 64 KiB that contains visible ASCII characters. Surrounding white
   *     space is ignored.
   * @throws IllegalArgumentException if the file cannot be read, is empty, or does not have this
   *     format
   */
  public ConnectionBuilder<T> tokenFrom(Path file) {
    return credentials(UserCredentials.tokenFrom(Required.file("the token file", file)));
  }

  /**
   * Sends an authentication token from {@code supplier} with every call. The client asks the
   * supplier before the first call, and again whenever a server rejects the token, but at most
   * every 500 ms. Your calls to etcd wait for a valid token, up to their timeout.
   *
   * @param supplier returns a token of visible ASCII characters. It is called under the same
   *     threading rules as the supplier of {@link #userFrom(Supplier)}.
   * @throws IllegalStateException if a {@link #user(String, char[]) user} is already set
   */
  public ConnectionBuilder<T> tokenFrom(Supplier<String> supplier) {
    Objects.requireNonNull(supplier, "supplier");
    return credentials(UserCredentials.tokenFrom(supplier));
  }

  private ConnectionBuilder<T> credentials(UserCredentials given) {
    if (userCredentials != null
        && !isUserFromVariables
        && !userCredentials.name().equals(given.name())) {
      throw new IllegalStateException(
          "a user and a token cannot be combined, but the builder was given both "
              + userCredentials.builderMethod()
              + " and "
              + given.builderMethod()
              + "; remove one of them");
    }
    userCredentials = given;
    isUserFromVariables = false;
    return this;
  }

  /**
   * Changes the default call settings, such as the timeout, for all clients that use this
   * connection.
   */
  public ConnectionBuilder<T> calls(Consumer<CallSettings.Builder> changes) {
    calls = calls.with(changes);
    return this;
  }

  /**
   * Enables {@link CallSettings.Builder#exactlyOnce exactlyOnce} by default for all puts, deletes
   * and transactions. The client can then retry these writes after a failure, and etcd still
   * applies each of them at most once. Without this call, writes are exactly-once only behind an L7
   * proxy that the client recognizes.
   */
  public ConnectionBuilder<T> exactlyOnce() {
    return calls(call -> call.exactlyOnce(true));
  }

  /**
   * Enables {@link CallSettings.Builder#batching batching} by default, so that concurrent
   * single-key calls are sent together in one transaction. The writes in a batch share a revision.
   * Without this call, only gets are batched.
   */
  public ConnectionBuilder<T> batching() {
    return calls(call -> call.batching(true));
  }

  /**
   * Sets the key prefix for slots, the small helper keys in which exactly-once writes record that
   * they were applied.
   *
   * <p>The slot prefix is absolute. For example, an exactly-once write in the namespace {@code
   * app/} keeps its slot under {@code _rondo/slots/}, not under {@code app/_rondo/slots/}. Reads in
   * a namespace therefore do not see the slots, as long as the slot prefix lies outside that
   * namespace.
   *
   * <p>The watches and caches of this connection skip all keys under the slot prefix. To watch the
   * slots themselves, watch a range that lies entirely inside the slot prefix.
   *
   * @param prefix must end with a slash, and must not be used for any other keys; {@code
   *     _rondo/slots/} by default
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
   * Adds your application's name to the front of the user agent of all calls. The result looks like
   * {@code shop/1.2 rondo/1.0.0 grpc-java-netty/1.70.0}. Proxies log the user agent, and the
   * console of the companion server (Rondo's test server) uses it to tell clients apart.
   *
   * @param application printable ASCII text, such as {@code shop/1.2}
   */
  public ConnectionBuilder<T> userAgent(String application) {
    userAgent = UserAgent.of(Required.text("userAgent", application));
    return this;
  }

  /**
   * Tells the client the value of the servers' {@code --max-txn-ops} flag, which etcd does not
   * report to clients. Exactly-once writes and {@code transact} reject larger transactions without
   * sending them, and batches stay within the limit.
   *
   * @param limit at least 4; 128 by default, as in etcd
   */
  public ConnectionBuilder<T> maxTxnOps(int limit) {
    requireAtLeast("maxTxnOps", 4, limit);
    writes = new WriteSettings(writes.slots(), limit);
    return this;
  }

  /**
   * Sets a listener for connection events, such as disconnects and retries. It replaces a listener
   * that was set earlier. To have several listeners, use {@link Connection#addListener}.
   */
  public ConnectionBuilder<T> listener(ConnectionListener listener) {
    this.listener = requireNonNull(listener, "listener");
    return this;
  }

  /** Adds a call observer, for metrics and tracing. You can add several observers. */
  public ConnectionBuilder<T> observer(CallObserver observer) {
    observers.add(Objects.requireNonNull(observer, "observer"));
    return this;
  }

  /**
   * Sets the executor on which futures complete and listeners run. The connection does not shut
   * this executor down. By default, the connection uses its own thread pool, which grows as needed.
   *
   * <p>If {@code executor} rejects a task, or tries to run it on the submitting thread, the
   * connection's own pool runs the task instead. That pool also takes over the tasks that are still
   * queued in an {@code ExecutorService} after its shutdown. The executor must not drop tasks in
   * any other way, because a future would then never complete.
   *
   * <p>Blocking calls and timeouts do not depend on the executor. If a callback blocks on another
   * future of this client, the executor needs a second thread to complete that future.
   */
  public ConnectionBuilder<T> executor(@Nullable Executor executor) {
    this.executor = executor;
    return this;
  }

  /**
   * Sets the maximum size of a response. A larger response fails with {@link
   * Code#RESPONSE_TOO_LARGE}.
   *
   * <p>The limit must allow for the largest watch response. etcd fills a watch response with events
   * up to its {@code --max-request-bytes} (1.5 MiB by default) plus 512 KiB. A single event can be
   * larger: if it includes the previous value, up to twice {@code --max-request-bytes}. With etcd's
   * default settings, a limit of 4 MiB is enough.
   *
   * @param bytes at least 1. The default is half of the maximum heap size, capped at 2 GiB. If the
   *     JVM's direct memory limit is below the heap size but above 64 MiB, the client uses half of
   *     the direct memory limit instead, because gRPC then buffers responses in direct memory.
   */
  public ConnectionBuilder<T> maxResponseBytes(int bytes) {
    requireAtLeast("maxResponseBytes", 1, bytes);
    maxResponseBytes = bytes;
    return this;
  }

  /**
   * Sets the load balancing policy, which decides which endpoint gets each call. The default is
   * {@link PickPolicy#QUICKEST}.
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
   * client then doubles the timeout for the next attempt, and once more if necessary: by default,
   * from 3 s to 6 s, and then to 12 s. Whatever the value, Netty ends a TLS handshake after 10 s.
   *
   * @param timeout between 100 ms and one hour; 3 s by default
   * @throws IllegalArgumentException if {@code timeout} is outside that range
   */
  public ConnectionBuilder<T> connectTimeout(Duration timeout) {
    requireNonNull(timeout, "timeout");
    requireDurationInRange("connectTimeout", timeout);
    connectTimeout = timeout;
    return this;
  }

  /**
   * Configures the liveness check, which detects a member that has stopped responding although its
   * TCP connection is still open.
   *
   * <ol>
   *   <li>If a call is waiting for a member that has sent no data for {@code threshold}, the client
   *       sends that member a small test request, called a probe.
   *   <li>If the probe is unanswered for about 100 ms while another member responds, the client
   *       sends the silent member no new calls, and retries its pending reads on other members.
   *   <li>If the probe is unanswered for {@code probe}, the client abandons the TCP connection and
   *       starts to reconnect.
   * </ol>
   *
   * <p>The abandoned connection stays open for writes that were already sent on it and cannot be
   * retried safely. Those writes fail with an unknown outcome as soon as the other members elect a
   * new leader. Without an election, the writes fail once the other members have confirmed a quorum
   * and TCP has had time for three retransmissions, which is about 1.7 s after the member fell
   * silent. Otherwise, the writes keep waiting, up to their timeout. If no member answers within
   * {@code probe}, new writes wait in the client until a member can take them.
   *
   * <p>The client waits longer in some situations, for example if the member is far away, if a
   * large message is in transit, or if no other member responds either. Time in which your process
   * does not run is not counted. For details, see "The liveness check" in the manual ({@code
   * docs/guide/when-a-member-fails.md}).
   *
   * <p>With shorter times, the client disconnects a frozen member sooner, but it also disconnects a
   * healthy member whose CPU or network stalls for that long. If your network loses so many packets
   * that a connection stalls for more than 1.7 s, raise {@code probe}, for example to 4 s. Writes
   * then survive such a stall, instead of failing with an unknown outcome.
   *
   * @param threshold how long an endpoint may be silent before it is probed; between 100 ms and one
   *     hour, and 100 ms by default
   * @param probe how long the client waits for the response to a probe; between 100 ms and one
   *     hour, and 500 ms by default
   */
  public ConnectionBuilder<T> liveness(Duration threshold, Duration probe) {
    requireNonNull(threshold, "threshold");
    requireNonNull(probe, "probe");
    requireDurationInRange("threshold", threshold);
    requireDurationInRange("probe", probe);
    liveness = new LivenessSettings(threshold, probe);
    return this;
  }

  /**
   * Sets the interval of the watch heartbeat, with which the client checks that the member serving
   * its watches is up to date. If that member does not confirm this and another member does, the
   * watches fail over to the other member. A member failure therefore delays watch events by at
   * most this interval plus about half a second. This setting has no effect on etcd's Raft
   * heartbeats.
   *
   * <p>A watch heartbeat is a linearizable, count-only read of a single key. It normally uses a key
   * from a watched range, and needs no additional permission. All watches and caches of a
   * connection share one heartbeat. The client skips it while other calls to that member already
   * prove that the member is up to date.
   *
   * @param interval between 100 ms and one hour. The default is one second, or the {@code
   *     threshold} of {@link #liveness} if that is longer.
   */
  public ConnectionBuilder<T> heartbeat(Duration interval) {
    requireNonNull(interval, "interval");
    requireDurationInRange("interval", interval);
    heartbeat = interval;
    return this;
  }

  /**
   * Limits the number of TCP connections that the client keeps for one endpoint. If an endpoint
   * leads to several members, as a Kubernetes Service or a load balancer does, the client opens
   * further connections in the background until it has one to each member. With a limit of 1, the
   * client does not look for further members, so a member failure stalls all calls until the client
   * has reconnected.
   *
   * @param count at least 1; 7 by default
   */
  public ConnectionBuilder<T> maxConnectionsPerEndpoint(int count) {
    requireAtLeast("maxConnectionsPerEndpoint", 1, count);
    maxConnectionsPerEndpoint = count;
    return this;
  }

  private static void requireAtLeast(String name, int least, int value) {
    if (value < least) {
      throw new IllegalArgumentException(
          name + " must be at least " + least + ", but was " + value);
    }
  }

  static void requireDurationInRange(String name, Duration duration) {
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
   * Makes the connection act as a drop-in replacement for another client library. The jetcd bridge
   * uses this method.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"InvalidBlockTag", "exports"}) // exported only to Rondo's modules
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
  @SuppressWarnings({"InvalidBlockTag", "exports"}) // exported only to Rondo's modules
  public ConnectionBuilder<T> environment(Environment simulated) {
    environment = simulated;
    return this;
  }

  /**
   * Returns the connection, or the client that owns it. This method never blocks, because the
   * client connects to the endpoints in the background. To wait for a connection, call {@link
   * Connection#awaitReady}.
   *
   * @throws IllegalStateException if neither or both of {@code endpoints} and {@link #discover} are
   *     set, if TLS settings are combined with plaintext endpoints, if credentials are combined
   *     with {@linkplain #endpoints(Collection) remote endpoints that have neither a scheme nor TLS
   *     settings}, or if {@link #httpProxy} or {@link #followMembers} is combined with Unix domain
   *     sockets
   * @throws EtcdException with {@link Code#INCOMPATIBLE_LIBRARY} if a library on the class path
   *     lacks a class or method that the client needs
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
            tlsSettingNames,
            userAgent,
            dropIn,
            environment);
    return client.apply(ConnectionFactory.open(settings, source, tls, listener, observers));
  }

  private EndpointSource source() {
    List<Endpoint> endpoints = givenEndpoints.withDefault(tls != null);
    return new EndpointSource(
        scheme(endpoints),
        // A drop-in replacement keeps the other library's meaning of an endpoint without a scheme.
        givenEndpoints.hasScheme() || discovery != null || dropIn != null,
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
          "a connection needs at least one endpoint, but none was configured; call endpoints(...)"
              + " or discover(...) on the builder");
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
