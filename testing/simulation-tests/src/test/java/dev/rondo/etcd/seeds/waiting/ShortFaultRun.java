package dev.rondo.etcd.seeds.waiting;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.network.Addressing;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Puts Rondo and a {@link WaitingClient} through the same {@linkplain WaitableFault short faults},
 * possibly while DNS is down, and checks that Rondo completes or keeps whatever the waiting client
 * does:
 *
 * <ul>
 *   <li><b>Calls</b> are compared one by one ({@link ComparedCalls}).
 *   <li><b>Watches and caches</b> never end, and get all changes. None of these faults breaks a TCP
 *       connection, so a waiting client always keeps its watches. The store is compacted only
 *       between faults, because a watch that is failing over has already left its old stream.
 *   <li><b>A lease</b> is kept if the waiting client would have kept it wherever in the renewal
 *       interval the faults began.
 *   <li><b>A lock</b> is kept under the same condition, but with a tenth of its TTL to spare. Rondo
 *       gives a lock up that early so that its holder stops in time, which a waiting client does
 *       not ensure.
 * </ul>
 */
public final class ShortFaultRun {
  private static final KeyRange QUIET = KeyRange.key("quiet");

  final EventLoop loop;
  final SimulatedCluster cluster;
  final SimulatedProcess process;
  final WaitingClient waiting;
  final ComparedCalls calls;
  private final PickPolicy policy;
  private final Etcd etcd;
  private WaitableFault fault = WaitableFault.OUTAGE;

  private ShortFaultRun(EventLoop loop) {
    this.loop = loop;
    ClusterSetup setup = drawSetup(loop);
    this.cluster = new SimulatedCluster(loop, setup);
    this.process =
        cluster.newProcess(
            loop.oneOf(List.of(Addressing.ENDPOINTS, Addressing.NAME, Addressing.CONNECTIONS)));
    this.waiting = new WaitingClient(cluster, setup.logins().isPresent());
    this.calls = new ComparedCalls(cluster, process);
    Duration roundTrip = loop.chance(0.7) ? Duration.ZERO : loop.millis(1, 50);
    process.links().forEach(link -> link.setLine(roundTrip, Long.MAX_VALUE));
    waiting.process.links().forEach(link -> link.setLine(roundTrip, Long.MAX_VALUE));
    process.links().forEach(link -> link.packetLoss().onStall(this::stalled));
    process.front().goRound();
    this.policy = loop.chance(0.6) ? PickPolicy.QUICKEST : loop.oneOf(List.of(PickPolicy.values()));
    loop.note(setup, process.front().kind(), policy, "round trip", roundTrip);
    this.etcd = connect(setup.logins().isPresent());
  }

  /** Runs the short faults of the loop's seed. */
  public static void run(EventLoop loop) {
    ShortFaultRun run = new ShortFaultRun(loop);
    try (run.etcd;
        run.waiting) {
      run.live();
    }
  }

  private static ClusterSetup drawSetup(EventLoop loop) {
    String version = loop.oneOf(List.of("3.4.23", "3.5.16", "3.7.4", "3.7.4"));
    var logins = new LoginSetup(Duration.ofHours(1), loop.chance(0.5), version.equals("3.7.4"));
    return new ClusterSetup(
        version,
        loop.oneOf(List.of(1, 1, 3, 3, 3, 5)),
        Integer.MAX_VALUE,
        loop.chance(0.2) ? Optional.of(logins) : Optional.empty());
  }

  private Etcd connect(boolean logsIn) {

    ConnectionBuilder<Etcd> builder =
        Etcd.builder().policy(policy).listener(event -> loop.note(process, event));
    return process.connect(logsIn ? builder.user("shop", "password") : builder);
  }

  private void stalled(Duration time) {
    if (fault != WaitableFault.OUTAGE) {
      calls.memberIsSilentFor(time);
    }
  }

  private void live() {
    Duration ttl = ofSeconds(loop.oneOf(List.of(10, 10, 20, 30)));
    HeldLock lock = etcd.coordination().withTtl(ttl).lock("lock").acquire(ofSeconds(5));
    KeptLease lease = etcd.leases().keep(ttl);
    List<Watch> watches =
        List.of(etcd.kv().watch(QUIET, batch -> {}), etcd.kv().watch(KeyRange.all(), batch -> {}));
    KeyCache cache = etcd.kv().cache(QUIET);
    startCalls();
    if (loop.chance(0.3)) {
      loseDns();
    }
    injectFaults();
    calls.stop();

    Revision change = etcd.kv().put("quiet", "changed").header().revision();
    cluster.advance(ofSeconds(3));
    for (Watch watch : watches) {
      assertThat(watch.end()).as("the end of a watch").isEmpty();
      assertThat(watch.state()).as("the state of a watch").isEqualTo(WatchState.ACTIVE);
      assertThat(watch.revision()).as("the revision of a watch").isGreaterThanOrEqualTo(change);
    }
    assertThat(cache.get("quiet")).as("the cached key").isPresent();
    Duration unrenewed = ttl.dividedBy(3).plus(waiting.longestRenewalGap());
    if (unrenewed.compareTo(ttl) < 0) {
      assertThat(lease.status().state()).as("the lease").isEqualTo(LeaseState.ACTIVE);
    }
    if (unrenewed.plus(ttl.dividedBy(10)).compareTo(ttl) < 0) {
      assertThat(lock.isHeld()).as("whether the lock is held").isTrue();
    }
  }

  private void startCalls() {
    boolean isExactlyOnce = loop.chance(0.2);
    boolean isBatching = loop.chance(0.2);
    loop.note("exactlyOnce", isExactlyOnce, "batching", isBatching);
    AsyncKvClient kv =
        etcd.kv()
            .async()
            .with(call -> (isBatching ? call.batching(true) : call).exactlyOnce(isExactlyOnce));
    boolean spreadsWrites = policy == PickPolicy.ROUND_ROBIN || policy == PickPolicy.LEAST_BUSY;
    calls.repeat(
        "put",
        loop.millis(150, 5_000),
        () -> kv.put("key", "value"),
        () ->
            spreadsWrites || hasLeftDefragmentedLeader() ? waiting.putEverywhere() : waiting.put());
    calls.repeat("get", loop.millis(300, 20_000), () -> kv.get("key"), waiting::get);
    calls.repeat(
        "new watch",
        loop.millis(2_000, 40_000),
        () -> kv.watch(QUIET, batch -> {}).thenAccept(Watch::close),
        waiting::get);
  }

  /**
   * Returns whether Rondo writes through the followers, because a long defragmentation has made it
   * disconnect from the leader. Such a write can meet the defragmentation of the next follower.
   */
  private boolean hasLeftDefragmentedLeader() {
    return fault == WaitableFault.MAINTENANCE
        && etcd.connection().endpoints().stream()
            .flatMap(endpoint -> endpoint.members().stream())
            .noneMatch(member -> member.isLeader());
  }

  /**
   * Makes all further lookups fail, at once or after a timeout. The waiting client does not notice
   * that, because it never reconnects.
   */
  private void loseDns() {
    Duration timeout = loop.chance(0.5) ? Duration.ZERO : loop.millis(1_000, 15_000);
    loop.note("DNS fails after", timeout);
    process.setDns(
        endpoint -> {
          var lookup = new CompletableFuture<List<SocketAddress>>();
          process.after(timeout, () -> lookup.completeExceptionally(new UnknownHostException()));
          return lookup;
        });
  }

  private void injectFaults() {
    cluster.advance(loop.millis(2_000, 5_000));
    for (int left = loop.random().nextInt(1, 3); left > 0; left--) {
      fault = loop.chance(0.3) ? WaitableFault.OUTAGE : loop.oneOf(List.of(WaitableFault.values()));
      if (loop.chance(0.5)) {
        compact();
      }
      loop.note(fault);
      fault.happen(this);
      cluster.advance(ofSeconds(5));
    }
  }

  /** Compacts the store to a revision that the quiet watch has not seen. */
  void compact() {
    cluster.await(waiting.put());
    cluster.await(waiting.put());
    cluster.advance(Duration.ofMillis(200));
    cluster.consensus().compact(cluster.history().current().revision());
    cluster.advance(loop.millis(200, 1_000));
  }
}
