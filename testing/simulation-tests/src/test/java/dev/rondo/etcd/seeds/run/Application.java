package dev.rondo.etcd.seeds.run;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.progress.ClientLoad;
import dev.rondo.etcd.seeds.progress.ClientTraits;
import dev.rondo.etcd.seeds.progress.HarmChecks;
import dev.rondo.etcd.seeds.progress.ProgressChecks;
import dev.rondo.etcd.seeds.progress.Promise;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.SimulatedFront;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A process with a client. It makes the calls of the workloads, and checks what all have in common.
 */
public final class Application {
  /** How much later than its deadline a call may end: the time for a few hand-overs. */
  private static final Duration LATENESS = Duration.ofMillis(20);

  /** Time enough for an election and for connecting again. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);

  /** The failures that faults explain, besides those that say "try again later". */
  private static final Set<Code> EXPLAINED =
      Set.of(Code.SLOT_LOST, Code.LEASE_NOT_FOUND, Code.GUARD_FAILED, Code.RESULT_LOST);

  /** Further actors slow all of them down, so that each seed takes about the same time to run. */
  private static final int ACTORS_AT_FULL_PACE = 8;

  /** So few that a bulk call needs several transactions. */
  private static final int FEW_TXN_OPS = 12;

  /** What a caller completes a future with when it gives up. */
  private static final class GivenUp extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GivenUp() {
      super("given up", null, false, false);
    }
  }

  public final SimulatedProcess process;
  public final Etcd etcd;
  public final ObserverChecks observed;
  public final ProgressChecks progress;
  public final ClientLoad load;
  private final RunContext run;
  private final EventLoop loop;
  private final HarmChecks harm;
  private final boolean isExactlyOnce;
  private final double impatience;
  private final ConnectionBuilder<Etcd> builder;
  private final boolean allowsNewCluster;
  private int calls;
  private int inFlight;
  private int actors;
  private int stepsUnderWay;

  private boolean isClosed;
  private boolean isClusterForeign; // its new ID is not accepted yet, so streams must leave it

  public Application(RunContext run, boolean isExactlyOnce) {
    this.run = run;
    this.loop = run.loop;
    this.load = run.clients.drawLoad(loop, run.setup, /* isWriter= */ run.applications.isEmpty());
    this.process = run.newProcess(load);
    this.isExactlyOnce = isExactlyOnce;
    this.impatience = loop.oneOf(List.of(0.0, 0.05, 0.3));
    PickPolicy policy = loop.oneOf(List.of(PickPolicy.values()));
    boolean isIdempotent = !isExactlyOnce && loop.chance(0.3);
    loop.note(
        process,
        load,
        policy,
        isExactlyOnce ? "exactlyOnce" : "",
        isIdempotent ? "idempotent" : "");
    this.progress =
        new ProgressChecks(
            run.cluster,
            run.faults,
            process,
            new ClientTraits(
                run.setup, run.front(), run.hasOneFault(), policy, isExactlyOnce, load));
    this.harm = new HarmChecks(run.cluster, run.faults, process, load);
    run.everyTick(progress::tick);
    this.allowsNewCluster = loop.chance(0.6);
    this.builder =
        Etcd.builder()
            .allowNewCluster(allowsNewCluster)
            .policy(policy)
            .calls(settings -> settings.exactlyOnce(isExactlyOnce).idempotent(isIdempotent))
            .listener(this::onEvent);
    if (run.isBatching()) {
      builder.batching();
    }
    if (run.setup.logins().isPresent()) {
      builder.user("shop", "password".toCharArray());
    }
    if (!run.isBatching() && loop.chance(0.5)) {
      builder.maxTxnOps(FEW_TXN_OPS);
    }
    if (run.clients.wasMemberReplaced() && run.front() == Addressing.ENDPOINTS) {
      run.reach("retired address");
      process.front().retireFirstEndpoint();
      builder.followMembers(MemberSync.DEFAULT);
    }
    this.etcd = process.connect(builder);
    run.setup.logins().ifPresent(logins -> etcd.connection().addObserver(progress::observeLogin));
    this.observed = new ObserverChecks(run, etcd.connection());
  }

  private void onEvent(ConnectionEvent event) {
    loop.note(process, event);
    run.reach(event.getClass().getSimpleName());
    if (event instanceof ConnectionEvent.ClusterChanged) {
      isClusterForeign = false;
      progress.outages().clientSwitched();
    }
    run.check(!(event instanceof ConnectionEvent.ChannelReplaced), "gRPC has given up its channel");
    run.check(
        !(event instanceof ConnectionEvent.Connected made
            && made.endpoint().toString().equals(SimulatedFront.RETIRED)),
        "%s takes a proxy for a member",
        process);
    if (event instanceof ConnectionEvent.Disconnected dropped && !isClosed) {
      harm.checkDropped(dropped);
    } else if (event instanceof ConnectionEvent.Rotated moved && !isClosed && !isClusterForeign) {
      harm.checkMoved(moved);
    }
  }

  /** Returns a timeout for a call: mostly long enough for an election, and sometimes not. */
  public Duration drawTimeout() {
    return loop.chance(0.2) ? loop.millis(2, 1_000) : loop.millis(1_000, 12_000);
  }

  /** Returns a client whose writes must be applied at most once. */
  public AsyncKvClient kv(Duration timeout) {
    return etcd.kv().async().with(settings -> settings.timeout(timeout).idempotent(false));
  }

  /** Repeats {@code step}, with a pause after it has run its argument, while the workloads run. */
  public void repeat(Consumer<Runnable> step) {
    actors++;
    repeat(step, (double) loop.millis(500, 5_000).toMillis());
  }

  private void repeat(Consumer<Runnable> step, double longestPause) {
    process.after(
        loop.millis(1, longestPause)
            .multipliedBy(1 + actors * run.applications.size() / ACTORS_AT_FULL_PACE),
        () -> {
          if (run.isWorking() && !isClosed) {
            stepsUnderWay++;
            step.accept(
                () -> {
                  stepsUnderWay--;
                  repeat(step, longestPause);
                });
          }
        });
  }

  /**
   * Makes a call, which the caller may give up at any moment.
   *
   * @param timeout within which it has to end; null if that is not promised
   */
  public <T> void call(
      String what,
      @Nullable Duration timeout,
      Supplier<CompletableFuture<T>> call,
      Consumer<Ending<T>> then) {
    String name = process + " call " + ++calls;
    long start = loop.now();
    loop.note(name, what, timeout == null ? "" : timeout);
    inFlight++;
    run.callBegins();
    CompletableFuture<T> future = observed.call(name, call);
    if (loop.chance(impatience)) {
      process.after(loop.millis(0.01, 30), () -> giveUp(future));
    }
    var unused =
        future.whenComplete(
            (result, failure) -> {
              inFlight--;
              Duration took = Duration.ofNanos(loop.now() - start);
              run.check(
                  timeout == null
                      || took.compareTo(timeout.plus(LATENESS)) <= 0
                      || run.faults
                          .since(start, process)
                          .anyMatch(fault -> fault.effect() == FaultEffect.PAUSED),
                  "%s took %s with a timeout of %s",
                  name,
                  took,
                  timeout);
              ended(name, failure);
              try {
                then.accept(new Ending<>(start, result, failure));
              } catch (RuntimeException e) { // which the future would swallow
                loop.fail(e);
              }
            });
  }

  private void giveUp(CompletableFuture<?> future) {
    if (loop.chance(0.5)) {
      future.cancel(true);
    } else {
      future.completeExceptionally(new GivenUp()); // as orTimeout does
    }
  }

  private void ended(String name, @Nullable Throwable failure) {
    if (failure instanceof EtcdException known) {
      loop.note(name, "fails:", known.code(), known.outcome(), known.getMessage());
      run.reach(known.code() + " " + known.outcome());
      run.check(isClosed || isExplained(known.code()), "no fault explains %s", known);
    } else if (failure == null) {
      loop.note(name, "succeeds");
    } else if (failure instanceof GivenUp || failure instanceof CancellationException) {
      loop.note(name, "is given up");
    } else {
      loop.fail(failure);
    }
  }

  private boolean isExplained(Code code) {
    return switch (code) {
      case COMPACTED -> run.faults.hasAny(FaultEffect.COMPACTED);
      case FUTURE_REVISION, DATA_LOSS -> run.history.wasRestoredSince(0);
      case CLUSTER_ID_MISMATCH -> run.hasNewClusterId();
      default -> code.category() == Code.Category.RETRY_LATER || EXPLAINED.contains(code);
    };
  }

  /**
   * Checks that a call which can be retried has not failed for a passing reason while it had time.
   */
  public void checkPersisted(Ending<?> ending, Duration timeout) {
    boolean isEarly = loop.now() - ending.start() < timeout.toNanos();
    run.check(
        !(isEarly && ending.failure() instanceof EtcdException known && known.code().isTransient()),
        "a call has not used its time of %s: %s",
        timeout,
        ending.failure());
  }

  /** Checks that a read has ended in the manual's time, and has not failed while it had time. */
  public void checkRead(Ending<?> ending, Duration timeout) {
    checkCalm(ending, timeout);
    checkPersisted(ending, timeout);
    progress.check(Promise.READ, ending.start());
  }

  /** Checks that a write has ended in the manual's time, and was not given up without need. */
  public void checkWrite(Ending<?> ending, Duration timeout) {
    checkCalm(ending, timeout);
    if (isExactlyOnce) {
      checkPersisted(ending, timeout);
    } else if (ending.failure() instanceof EtcdException known
        && known.code().isTransient()
        && loop.now() - ending.start() < timeout.toNanos()) {
      harm.checkGivenUp(known, ending.start());
    }
    progress.check(Promise.WRITE, ending.start());
  }

  /** Checks that a call has not failed without a fault, unless it had hardly any time. */
  public void checkCalm(Ending<?> ending, Duration timeout) {
    if (ending.failure() instanceof EtcdException known
        && !isClosed
        && timeout.compareTo(progress.usualTime()) >= 0) {
      // A lease or a slot that a fault has taken away is missed only when it is next used.
      long since = EXPLAINED.contains(known.code()) ? 0 : ending.start();
      run.check(!progress.isCalmSince(since), "a call has failed without a fault: %s", known);
    }
  }

  public boolean isExactlyOnce() {
    return isExactlyOnce;
  }

  public boolean isBusy() {
    return stepsUnderWay > 0 || inFlight > 0;
  }

  /** Logs what a restore means for this client. */
  public void clusterRestored() {
    if (run.hasNewClusterId()) {
      isClusterForeign = true;
      progress.outages().clusterIdChanged();
    }
    if (mustRefuseCluster()) {
      run.faults.begin(FaultEffect.OUTAGE, null, process);
    }
    if (run.setup.logins().filter(logins -> !logins.isJwt()).isPresent()) {
      run.reach("old token");
      progress.tokenOutdated();
    }
  }

  /** Returns another client of this process, with the same settings. */
  Etcd newClient() {
    return process.connect(builder.listener(event -> {}));
  }

  /** Returns whether the client has to refuse the cluster, whose id has changed. */
  public boolean mustRefuseCluster() {
    return run.hasNewClusterId() && run.front() != Addressing.ENDPOINTS && !allowsNewCluster;
  }

  /** Creates a watch and closes it. No other call comes first, which could log in for it. */
  public void checkCanWatch() {
    if (!isClosed) {
      KvClient kv = etcd.kv().with(settings -> settings.timeout(RECOVERY_TIMEOUT));
      kv.watch(KeyRange.prefix("recovered"), batch -> {}).close();
    }
  }

  public void close() {
    loop.note(process, "closes its client");
    isClosed = true;
    etcd.close();
  }

  public boolean isClosed() {
    return isClosed;
  }

  public boolean isConnected() {
    return process.links().stream().anyMatch(link -> link.connections() > 0);
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
