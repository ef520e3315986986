package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.call.CallContext;
import dev.rondo.etcd.balancer.call.CallbackExecutors;
import dev.rondo.etcd.balancer.call.DivergenceCheck;
import dev.rondo.etcd.balancer.call.FailsafeRetry;
import dev.rondo.etcd.balancer.call.GrpcCalls;
import dev.rondo.etcd.balancer.call.InFlightCalls;
import dev.rondo.etcd.balancer.call.RetryBudget;
import dev.rondo.etcd.balancer.channel.AdvertisedUrls;
import dev.rondo.etcd.balancer.channel.Discovery;
import dev.rondo.etcd.balancer.channel.EndpointChannel;
import dev.rondo.etcd.balancer.channel.EndpointSource;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.connect.ChannelListener;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.connect.DnsClient;
import dev.rondo.etcd.balancer.connect.DnsOutageLog;
import dev.rondo.etcd.balancer.connect.HostLookup;
import dev.rondo.etcd.balancer.connect.KnownHosts;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.internal.BeforeClose;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.runtime.CallObservers;
import dev.rondo.etcd.balancer.internal.runtime.CloseWait;
import dev.rondo.etcd.balancer.internal.runtime.LatestValue;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.member.ProbeCredentials;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.balancer.observer.CallObserver;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Connection} on top of a gRPC channel. This class creates and wires the parts of
 * a connection, such as the channel, the token source and the endpoint discovery. It closes them,
 * and the connection's threads, in the right order.
 */
final class GrpcConnection implements Connection, Calls.Source, ChannelListener {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  /** Limits the memory that a stuck connection listener can take. */
  private static final int MAX_WAITING_EVENTS = 10_000;

  private final ConnectionSettings settings;
  private final Scheduler scheduler;
  private final Listeners<ConnectionEvent> listeners =
      new Listeners<>("connection events", MAX_WAITING_EVENTS);
  private final Executor callbacks;
  private final CallObservers observers;
  private final ConnectionCredentials credentials;
  private final EndpointChannel channel;
  private final @Nullable TokenSource tokens;
  private final GrpcCalls calls;
  private final InFlightCalls inFlight = new InFlightCalls(this::signal);
  private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
  private final Reachability reachability;
  private final Endpoint.Scheme scheme;
  private final DnsClient dns;
  private final DnsOutageLog dnsOutages = new DnsOutageLog();
  private final Discovery discovery;
  private final @Nullable OutageLog outages; // null if only one member is wanted
  private final MemberConnections memberConnections = new MemberConnections(this::connectOnlyTo);
  private final LatestValue<List<KnownMember>> members = new LatestValue<>();
  private volatile boolean isSchemeChosen; // by the builder, or by replaceEndpoints

  /**
   * Wakes up the threads in {@link #await}. The future is completed and replaced when the state of
   * an endpoint changes, when the last call finishes during a close, and when the connection is
   * closed.
   */
  private final AtomicReference<CompletableFuture<Void>> changed =
      new AtomicReference<>(new CompletableFuture<>());

  /**
   * Creates the connection, and starts connecting in the background.
   *
   * @param scheduler is closed with the connection. If this constructor throws, the caller must
   *     close the scheduler.
   */
  GrpcConnection(
      ConnectionSettings settings,
      EndpointSource source,
      @Nullable Tls tls,
      ConnectionListener listener,
      List<CallObserver> firstObservers,
      @Nullable RequiredMember requiredMember,
      Scheduler scheduler) {
    this.settings = settings;
    this.scheduler = scheduler;
    CallbackExecutors executors = new CallbackExecutors(scheduler);
    this.callbacks =
        settings.executor() == null ? scheduler.callbacks() : executors.guard(settings.executor());
    addListener(listener);
    scheduler.pauses().setListener(this::paused);
    this.observers = new CallObservers(scheduler);
    firstObservers.forEach(observers::add);
    this.scheme = source.scheme();
    this.isSchemeChosen = source.isSchemeChosen();
    this.dns = new DnsClient(settings.dnsServers(), scheduler);
    this.credentials =
        new ConnectionCredentials(
            scheme, tls, scheduler, this::runBlocking, this::onCredentialsReloaded);
    this.channel =
        new EndpointChannel(
            new ChannelContext(
                settings,
                scheme,
                credentials::bundle,
                this,
                new HostLookup(dns),
                new KnownHosts(dnsOutages),
                this::runBlocking,
                scheduler,
                new ProbeCredentials(
                    this::tokens, () -> credentials.bundle().mayPresentCertificate()),
                source.allowsNewCluster(),
                requiredMember),
            source.fixed());
    RestoreDetector store = channel.cluster().store();
    store.onReplaced(
        () -> publish(new ConnectionEvent.StoreReplaced(Wire.revision(store.latest().revision()))));
    this.reachability = new Reachability(channel, this::discoveryFailure);
    this.outages = requiredMember == null ? new OutageLog(reachability, scheduler) : null;
    CallContext context =
        new CallContext(
            channel,
            reachability,
            inFlight,
            new RetryBudget(scheduler),
            store,
            shared,
            scheduler,
            callbacks,
            executors,
            this::publish,
            observers,
            (caller, member, preference, operation) ->
                new MemberRouteSearch(this, caller, member, preference, operation).start());
    store.onOlderProbe(
        (begun, header) -> {
          var unused = new DivergenceCheck(context, begun, header).start();
        });
    UserCredentials user = settings.user();
    Calls forLogin = GrpcCalls.of(context, settings.calls(), /* tokens= */ null).followUp();
    this.tokens = user == null ? null : user.source().apply(forLogin, channel::tokenChanged);
    this.calls = GrpcCalls.of(context, settings.calls(), tokens);
    this.discovery =
        new Discovery(
            source,
            dns,
            dnsOutages,
            calls,
            channel,
            listed ->
                PlaintextRule.violation(
                    settings, EndpointSource.of(listed, source.isSchemeChosen())),
            this::publish);
    channel.start();
    discovery.start();
    // skip in simulations, so that the first run equals later runs
    if (settings.environment() == null) {
      FailsafeRetry.warmUp(this::runBlocking, scheduler);
    }
    credentials.startReloading();
  }

  private @Nullable TokenSource tokens() {
    return tokens;
  }

  private Optional<String> discoveryFailure() {
    return discovery.dnsFailure();
  }

  private void paused(Duration atLeast) {
    log.warn(
        "this process has not run for at least {} s, so calls may time out and leases may expire. Check its garbage collection and its CPU limit",
        atLeast.toSeconds());
    publish(new ConnectionEvent.ProcessPaused(atLeast));
  }

  private void onCredentialsReloaded(ConnectionEvent event) {
    publish(event);
    channel.replaceConnections();
  }

  /**
   * Runs a task that may block, such as a DNS lookup or a file read, on a background thread. Does
   * nothing if the connection is closed.
   */
  private void runBlocking(Runnable task) {
    if (!inFlight.isClosed()) {
      scheduler.executeBlocking(task);
    }
  }

  @Override
  public Calls calls() {
    return calls;
  }

  @Override
  public Subscription addListener(ConnectionListener listener) {
    Objects.requireNonNull(listener, "listener");
    return listeners.add(
        listener::onEvent, new SerialExecutor(callbacks, "the listener of a connection"));
  }

  private void publish(ConnectionEvent event) {
    log.debug("{}", event);
    listeners.publish(event);
  }

  @Override
  public Subscription addObserver(CallObserver observer) {
    return observers.add(observer);
  }

  @Override
  public Executor executor() {
    return calls.async().executor();
  }

  @Override
  public Optional<String> outageReason() {
    return calls.outageReason();
  }

  @Override
  public List<EndpointStatus> endpoints() {
    return channel.statuses();
  }

  @Override
  public List<KnownMember> members() {
    return members.get().orElse(List.of());
  }

  @Override
  public Subscription onMembersChange(Consumer<List<KnownMember>> listener) {
    return members.subscribe(listener, executor());
  }

  @Override
  public List<InetAddress> localAddresses() {
    return channel.localAddresses();
  }

  @Override
  public Optional<ClientCertificate> clientCertificate() {
    return credentials.bundle().certificate();
  }

  @Override
  public void replaceEndpoints(Collection<String> urls) {
    EndpointSource source = parse(urls);
    List<Endpoint> given = source.fixed();
    if (source.scheme() != scheme) {
      throw new IllegalArgumentException(
          "endpoints must keep the scheme that the connection was built with, "
              + scheme
              + ", but the list contains "
              + given.get(0));
    }
    Endpoints.checkNames(given, credentials.tls());
    requireOpen("replaceEndpoints");
    discovery.stop();
    channel.endpoints(given);
    isSchemeChosen = source.isSchemeChosen();
  }

  /** Parses endpoints that get this connection's credentials and, by default, its use of TLS. */
  private EndpointSource parse(Collection<String> urls) {
    Endpoints given = Endpoints.parse(urls, scheme.isSecure());
    return source(given.list(), given.hasScheme());
  }

  private EndpointSource source(List<Endpoint> endpoints, boolean hasChosenScheme) {
    boolean inheritsHttp = isSchemeChosen && scheme == Endpoint.Scheme.HTTP;
    EndpointSource source = EndpointSource.of(endpoints, hasChosenScheme || inheritsHttp);
    Optional<String> violation = PlaintextRule.violation(settings, source);
    if (violation.isPresent()) {
      throw new IllegalArgumentException(violation.get());
    }
    return source;
  }

  @Override
  public void replaceTls(Tls tls) {
    Objects.requireNonNull(tls, "tls");
    if (!scheme.isSecure()) {
      throw new IllegalStateException(
          "replaceTls needs https or unixs endpoints, but the connection was built with " + scheme);
    }
    Endpoints.checkNames(channel.endpoints(), tls);
    requireOpen("replaceTls");
    credentials.replace(tls);
    channel.replaceConnections();
  }

  @Override
  public Connection connectTo(Collection<String> urls) {
    requireOpen("connectTo");
    return ConnectionFactory.open(settings, parse(urls), credentials.tls(), event -> {}, List.of());
  }

  AdvertisedUrls advertisedUrls() {
    return discovery.advertisedUrls();
  }

  MemberConnections memberConnections() {
    return memberConnections;
  }

  boolean isDisconnected() {
    return !reachability.isConnected();
  }

  /**
   * Opens a separate connection that accepts only {@code member}.
   *
   * @throws IllegalArgumentException if credentials would be sent in plaintext, and the application
   *     has not chosen that
   */
  private GrpcConnection connectOnlyTo(RequiredMember member, List<Endpoint> advertised) {
    if (inFlight.isClosed()) { // close() has closed the other member connections already
      throw InFlightCalls.closed("connect");
    }
    EndpointSource source = source(advertised, /* hasChosenScheme= */ false);
    return ConnectionFactory.open(
        settings, source, credentials.tls(), event -> {}, List.of(), member);
  }

  @Override
  public void awaitReady(Duration timeout) {
    requireNonNull(timeout, "timeout");
    boolean isInTime =
        await(
            scheduler.nanoTime(),
            timeout,
            () -> inFlight.isClosing() || reachability.isConnected() || isIncompatible());
    if (!isInTime || isIncompatible()) {
      throw calls.unreachable("awaitReady", isInTime ? "" : " within " + DurationText.of(timeout));
    }
    requireOpen("awaitReady");
  }

  private void requireOpen(String operation) {
    if (inFlight.isClosing()) {
      throw InFlightCalls.closed(operation);
    }
  }

  private boolean isIncompatible() {
    return !reachability.isConnected() && reachability.code() == Code.INCOMPATIBLE_LIBRARY;
  }

  private boolean await(long start, Duration timeout, Supplier<Boolean> condition) {
    try {
      while (true) {
        // read before the check, to miss no change
        Future<?> change = Objects.requireNonNull(changed.get());
        if (condition.get()) {
          return true;
        }
        Duration passed = scheduler.since(start);
        if (passed.compareTo(timeout) >= 0) {
          return false;
        }
        scheduler.await(change, timeout.minus(passed));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EtcdException.of(Code.CANCELLED, WriteOutcome.NOT_APPLIED, "wait", "interrupted", e);
    }
  }

  private void signal() {
    Objects.requireNonNull(changed.getAndSet(new CompletableFuture<>())).complete(null);
  }

  @Override
  public void close() {
    awaitReleases(CloseWait.AT_CLIENT_CLOSE_IN_TOTAL);
    inFlight.startClosing();
    for (Object each : sharedObjects()) {
      if (each instanceof BeforeClose last && !inFlight.isClosed() && reachability.isConnected()) {
        last.beforeClose();
      }
    }
    if (!inFlight.markClosed()) {
      return;
    }
    signal();
    memberConnections.all().forEach(Connection::close);
    dnsOutages.close();
    discovery.stop();
    sharedObjects().forEach(GrpcConnection::close);
    if (tokens != null) {
      tokens.close(); // before the channel, or a login in flight would be logged as failed
    }
    channel.close();
    dns.close();
    inFlight.endRetries();
    if (!inFlight.isIdle()) { // gRPC fails these calls, unless its event loops have terminated
      scheduler.executeBlocking(channel::endLeftoverCalls);
    }
    scheduler.close(); // calls that fail after this point still notify their callers
  }

  /**
   * Waits for locks and leases that are being released. This must happen before the connection
   * starts to reject new calls, because a release may not have sent its request yet.
   */
  private void awaitReleases(Duration timeout) {
    if (!inFlight.isClosing() && reachability.isConnected()) {
      scheduler.closeWait().awaitTracked(timeout);
    }
  }

  /** Returns the shared objects in a deterministic order. */
  private List<Object> sharedObjects() {
    return shared.values().stream()
        .sorted(Comparator.comparing(each -> each.getClass().getName()))
        .toList();
  }

  private static void close(Object shared) {
    if (shared instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        log.warn(
            "{} could not be closed; the client closes its other components. Report this exception"
                + " as a bug in Rondo",
            closeable,
            e);
      }
    }
  }

  @Override
  public boolean close(Duration timeout) {
    requireNonNull(timeout, "timeout");
    long start = scheduler.nanoTime();
    awaitReleases(timeout);
    inFlight.startClosing();
    discovery.stop();
    sharedObjects().forEach(GrpcConnection::close);
    inFlight.cancelStreams();
    memberConnections.all().forEach(other -> other.inFlight.cancelStreams());
    try {
      return await(start, timeout, () -> inFlight.isClosed() || inFlight.isIdle());
    } finally {
      close(); // even if the caller was interrupted
    }
  }

  @Override
  public String toString() {
    return "Connection" + endpoints();
  }

  @Override
  public void onChange() {
    signal();
    discovery.onChange();
    if (outages != null) {
      // timers do not fire after the close, which is not an outage
      scheduler.after(Duration.ZERO, outages::update);
    }
  }

  @Override
  public void onEvent(ConnectionEvent event) {
    publish(event);
  }

  @Override
  public void onMembers(List<KnownMember> now) {
    members.set(now);
  }
}
