package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.connect.DnsClient;
import dev.rondo.etcd.balancer.connect.DnsOutageLog;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.member.EndpointOrigins;
import dev.rondo.etcd.wire.MemberListResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the endpoints of a connection up to date with DNS SRV records and the cluster's member
 * list. Discovery stops permanently when the application sets its own list with {@code
 * replaceEndpoints}.
 *
 * <p>The configured endpoints, whether fixed or from SRV records, are called <i>seeds</i>. If the
 * client follows the member list, the members' URLs take priority, and the seeds are the fallback.
 *
 * <p>All state is confined to the connection's scheduler thread, except for the volatile fields.
 */
public final class Discovery {
  private static final Logger log = ConnectionLog.get();
  private static final String DNS = "DNS";
  private static final String MEMBER_LIST = "member list";

  private static final Duration INTERVAL_WHILE_DISCONNECTED = Duration.ofSeconds(5);
  private static final Duration INTERVAL_WITHOUT_ENDPOINTS = Duration.ofSeconds(1);

  private final DnsOutageLog dnsOutages;
  private final Calls calls;
  private final Scheduler scheduler;
  private final EndpointChannel channel;
  private final Consumer<ConnectionEvent> events;
  private final List<PeriodicRefresh> refreshes = new ArrayList<>();

  private final boolean usesDns;
  private final AdvertisedUrls advertisedUrls;
  private final Function<List<Endpoint>, Optional<String>> objection;
  private final ActiveEndpointGroups groups;
  private final Map<String, String> failures = new HashMap<>(); // each source's current failure
  private List<Endpoint> members = List.of();
  private List<Endpoint> installed;

  private volatile @Nullable Timer timer;
  private volatile Future<?> pendingMemberList = CompletableFuture.completedFuture(null);
  private volatile List<List<Endpoint>> seeds;
  private volatile String dnsFailure;
  private volatile boolean isStopped;

  /**
   * Creates an instance that does nothing until {@link #start} is called.
   *
   * @param calls is used to read the member list
   * @param channel receives the endpoints that are found
   * @param objection returns why the client must not use these endpoints from the member list
   * @param events is notified of endpoint changes and failed lookups
   */
  public Discovery(
      EndpointSource source,
      DnsClient dns,
      DnsOutageLog dnsOutages,
      Calls calls,
      EndpointChannel channel,
      Function<List<Endpoint>, Optional<String>> objection,
      Consumer<ConnectionEvent> events) {
    this.objection = objection;
    this.dnsOutages = dnsOutages;
    this.calls = calls;
    this.scheduler = calls.scheduler();
    this.groups = new ActiveEndpointGroups(scheduler.nanoTime());
    this.channel = channel;
    this.events = events;
    this.installed = source.fixed();
    this.seeds = List.of(source.fixed());
    groups.groups(seeds, scheduler.nanoTime());
    EndpointSource.Srv srv = source.srv();
    this.usesDns = srv != null;
    this.dnsFailure = srv == null ? "" : srv.service() + " is still being looked up";
    if (srv != null) {
      SrvLookup lookup = new SrvLookup(srv, source.scheme(), dns, scheduler.random().nextLong());
      refreshes.add(refresh(INTERVAL_WHILE_DISCONNECTED, () -> queryDns(srv, lookup)));
    }
    this.advertisedUrls =
        new AdvertisedUrls(
            source.members() == null ? Optional::of : source.members().mapping(),
            source.scheme(),
            () -> true);
    if (source.members() != null) {
      Duration interval = source.members().interval();
      MemberLookup members =
          new MemberLookup(
              new AdvertisedUrls(source.members().mapping(), source.scheme(), this::areSeedsLocal),
              channel.cluster());
      Duration afterFailure = Durations.min(INTERVAL_WHILE_DISCONNECTED, interval);
      refreshes.add(refresh(afterFailure, () -> fetchMemberList(members, interval, afterFailure)));
    }
  }

  private PeriodicRefresh refresh(
      Duration disconnectedInterval, Supplier<CompletableFuture<Duration>> request) {
    return new PeriodicRefresh(disconnectedInterval, request, scheduler.nanoTime());
  }

  private boolean areSeedsLocal() {
    return seeds.stream().flatMap(List::stream).anyMatch(LocalHost::isLocal);
  }

  /**
   * Returns the rules for a connection to one member's advertised URLs. They allow local URLs,
   * because such a connection checks the member's identity.
   */
  public AdvertisedUrls advertisedUrls() {
    return advertisedUrls;
  }

  /**
   * Starts the periodic lookups. Does nothing if the connection uses neither SRV records nor the
   * member list. The channel must have been started.
   */
  public void start() {
    if (!refreshes.isEmpty()) {
      onScheduler(this::update);
      timer = scheduler.every(Duration.ofSeconds(1), Runnable::run, this::update);
    }
  }

  /**
   * Stops discovery permanently. This method is synchronized with {@link #replace}, so that a
   * lookup which is still running cannot overwrite an endpoint list that the application sets
   * afterwards.
   */
  public synchronized void stop() {
    channel.cluster().setDiscovered(null);
    isStopped = true;
    dnsOutages.remove(this);
    Timer.stop(timer);
    pendingMemberList.cancel(false);
  }

  /**
   * Returns why the last SRV lookup found no endpoints, or that the first lookup is still running.
   * Returns empty if the last lookup succeeded, or if DNS discovery is not in use.
   */
  public Optional<String> dnsFailure() {
    return dnsFailure.isEmpty() || isStopped ? Optional.empty() : Optional.of(dnsFailure);
  }

  /** Handles a change in the status of an endpoint. May be called on any thread. */
  public void onChange() {
    if (!refreshes.isEmpty()) {
      onScheduler(this::update);
    }
  }

  private void update() {
    if (isStopped) {
      return;
    }
    List<EndpointStatus> statuses = channel.statuses();
    boolean isDisconnected =
        statuses.stream().anyMatch(status -> status.state() != EndpointStatus.State.CONNECTED);
    long now = scheduler.nanoTime();
    groups.updateStatuses(statuses, now);
    refreshes.forEach(refresh -> refresh.update(isDisconnected, now));
    install();
  }

  private void onScheduler(Runnable task) {
    scheduler.after(Duration.ZERO, task); // does not run once the connection is closed
  }

  private CompletableFuture<Duration> queryDns(EndpointSource.Srv srv, SrvLookup lookup) {
    return lookup
        .resolve()
        .handle(
            (answer, failure) -> {
              if (failure == null) {
                onScheduler(() -> endpointsFound(answer.groups()));
                return answer.ttl();
              }
              onScheduler(() -> srvFailed(srv, CompletionExceptions.unwrapped(failure)));
              return hasEndpoints() ? INTERVAL_WHILE_DISCONNECTED : INTERVAL_WITHOUT_ENDPOINTS;
            });
  }

  private void srvFailed(EndpointSource.Srv srv, Throwable failure) {
    if (failure instanceof LinkageError incompatible) {
      dnsFailure = srv.service() + ": " + incompatible;
      channel.fail(incompatible);
    } else {
      dnsFailure = srv.service() + ": " + failure.getMessage();
      logOutage(srv, String.valueOf(failure.getMessage()));
      reportFailure(DNS, dnsFailure);
    }
  }

  /** Logs that the client keeps the endpoints from an earlier answer, if there was one. */
  private synchronized void logOutage(EndpointSource.Srv srv, String reason) {
    if (!isStopped && hasEndpoints()) {
      dnsOutages.failed(this, srv.service(), reason);
    }
  }

  private boolean hasEndpoints() {
    return seeds.stream().anyMatch(group -> !group.isEmpty());
  }

  private void endpointsFound(List<List<Endpoint>> answer) {
    dnsFailure = "";
    dnsOutages.answered(this);
    failures.remove(DNS);
    seeds = answer;
    updateEndpoints();
  }

  private CompletableFuture<Duration> fetchMemberList(
      MemberLookup lookup, Duration interval, Duration afterFailure) {
    CompletableFuture<MemberListResponse> list = lookup.fetch(calls);
    pendingMemberList = list;
    return list.thenApply(lookup::endpoints)
        .handle(
            (answer, failure) -> {
              onScheduler(() -> memberListReceived(answer, failure));
              return failure == null ? interval : afterFailure;
            });
  }

  private void memberListReceived(@Nullable List<Endpoint> answer, @Nullable Throwable failure) {
    if (answer != null) {
      objection.apply(answer).ifPresentOrElse(this::ignoreMemberList, () -> useMemberList(answer));
      return;
    }
    Throwable cause = CompletionExceptions.unwrapped(Objects.requireNonNull(failure));
    if (MemberLookup.isLasting(cause)) {
      ignoreMemberList(MemberLookup.reason(cause));
    } else {
      reportFailure(MEMBER_LIST, MemberLookup.reason(cause));
    }
  }

  private void useMemberList(List<Endpoint> answer) {
    failures.remove(MEMBER_LIST);
    members = answer;
    updateEndpoints();
  }

  private void ignoreMemberList(String reason) {
    if (reportFailure(MEMBER_LIST, reason)) {
      log.warn("ignoring the member list and keeping the current endpoints: {}", reason);
    }
  }

  /**
   * Sends a {@code DiscoveryFailed} event, unless the previous lookup from this source failed for
   * the same reason. Returns whether the event was sent.
   */
  private boolean reportFailure(String source, String reason) {
    if (isStopped || reason.equals(failures.put(source, reason))) {
      return false;
    }
    events.accept(new ConnectionEvent.DiscoveryFailed(source, reason));
    return true;
  }

  private void updateEndpoints() {
    publishOrigins();
    List<List<Endpoint>> all = new ArrayList<>();
    all.add(members);
    all.addAll(seeds);
    groups.groups(all, scheduler.nanoTime());
    install();
  }

  private void install() {
    List<Endpoint> list = groups.endpoints();
    if (!list.isEmpty() && !list.equals(installed) && replace(list)) {
      installed = list;
      events.accept(new ConnectionEvent.EndpointsChanged(list));
    }
  }

  private synchronized void publishOrigins() {
    if (!isStopped) {
      List<Endpoint> configured = seeds.stream().flatMap(List::stream).distinct().toList();
      channel.cluster().setDiscovered(new EndpointOrigins(configured, members, usesDns));
    }
  }

  private synchronized boolean replace(List<Endpoint> list) {
    if (isStopped) {
      return false;
    }
    channel.endpoints(list);
    return true;
  }
}
