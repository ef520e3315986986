package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.lease.LeaseHandle;
import dev.rondo.etcd.testing.program.ProgramStop;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Holds one key below a name until it stops. Its callbacks have a single thread. */
final class HoldingProgram {
  /** All that holds a key in etcd. */
  enum KeyHolder {
    KEPT_LEASE,
    SELF_HEALING_LEASE,
    SESSION,
    LOCK,
    READ_LOCK,
    SEMAPHORE,
    REENTRANT_LOCK,
    WAIT_FOR_LOCK,
    LEADERSHIP,
    LEAD_REPEATEDLY,
    CAMPAIGN,
    CAMPAIGN_IN_SESSION,
    CAMPAIGN_AFTER_CLIENT,
    WAIT_IN_CAMPAIGN,
    GROUP_MEMBER,
    REGISTRATION,
    JETCD_LEASE,
    JETCD_LOCK,
    WAIT_IN_JETCD
  }

  private record HeldKey(Runnable close, Executor callback) {}

  private final String endpoint;
  private final String name;
  private final Duration ttl;
  private final Etcd etcd;
  private final CoordinationClient coordination;
  private final BlockingQueue<Runnable> leadersWork = new LinkedBlockingQueue<>();

  private HoldingProgram(String endpoint, String name, Duration ttl) {
    this.endpoint = endpoint;
    this.name = name;
    this.ttl = ttl;
    this.etcd =
        Etcd.builder()
            .endpoints(endpoint)
            .executor(Executors.newSingleThreadExecutor(HoldingProgram::daemon))
            .build();
    this.coordination = etcd.coordination().withTtl(ttl);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var program = new HoldingProgram(arguments[1], arguments[3], Duration.parse(arguments[4]));
    HeldKey held = program.hold(KeyHolder.valueOf(arguments[2]));
    ProgramStop.valueOf(arguments[0])
        .perform(inOrder(held.close(), program.etcd::close), held.callback());
  }

  private HeldKey hold(KeyHolder holder) {
    return switch (holder) {
      case KEPT_LEASE -> withKey(etcd.leases().keep(ttl));
      case SELF_HEALING_LEASE -> withKey(etcd.leases().selfHealing(ttl));
      case SESSION -> session();
      case LOCK -> closedBy(coordination.lock(name).acquire(PATIENCE)::close);
      case READ_LOCK -> closedBy(coordination.readLock(name).acquire(PATIENCE)::close);
      case SEMAPHORE -> closedBy(coordination.semaphore(name, 2).acquire(PATIENCE)::close);
      case REENTRANT_LOCK -> closedBy(onWorker(this::lockUntilInterrupted));
      case WAIT_FOR_LOCK -> closedBy(onWorker(() -> coordination.lock(name).acquire(PATIENCE)));
      case LEADERSHIP -> closedBy(coordination.election(name).campaign("me", PATIENCE)::close);
      case LEAD_REPEATEDLY -> new HeldKey(onWorker(this::leadRepeatedly), leadersWork::add);
      case CAMPAIGN -> new HeldKey(campaign(coordination), leadersWork::add);
      case CAMPAIGN_IN_SESSION ->
          new HeldKey(campaign(coordination.with(coordination.session(ttl))), leadersWork::add);
      case CAMPAIGN_AFTER_CLIENT ->
          new HeldKey(inOrder(etcd::close, campaign(coordination)), leadersWork::add);
      case WAIT_IN_CAMPAIGN -> closedBy(campaign(coordination));
      case GROUP_MEMBER -> closedBy(coordination.group(name).join("me", "idle")::close);
      case REGISTRATION -> registration();
      case JETCD_LEASE, JETCD_LOCK, WAIT_IN_JETCD -> ofJetcd(holder);
    };
  }

  private HeldKey withKey(LeaseHandle lease) {
    etcd.kv().put(name + "/key", "", put -> put.lease(lease.id()));
    return new HeldKey(lease::close, task -> lease.onRenewal(renewal -> task.run()));
  }

  private HeldKey session() {
    Session session = coordination.session(ttl);
    coordination.with(session).lock(name).acquire(PATIENCE);
    return closedBy(session::close);
  }

  /** The callback is that of another lock, because the loss of its own would take the key. */
  private HeldKey closedBy(Runnable close) {
    return new HeldKey(
        close,
        task -> {
          coordination.lock("other-" + name).acquire(PATIENCE).onLoss(task);
          var unused = etcd.kv().async().delete(KeyRange.prefix("other-" + name));
        });
  }

  private Runnable campaign(CoordinationClient client) {
    return client.election(name).startCampaign("me", leadership -> work())::close;
  }

  private boolean leadRepeatedly() throws InterruptedException {
    coordination.election(name).leadRepeatedly("me", leadership -> work());
    return true;
  }

  private boolean lockUntilInterrupted() throws InterruptedException {
    FencedLock lock = coordination.reentrantLock(name);
    lock.lock();
    try {
      work();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Leaves the thread interrupted, as a loop on {@code isInterrupted} does. */
  private void work() throws InterruptedException {
    try {
      leadersWork.take().run();
    } finally {
      Thread.currentThread().interrupt();
    }
  }

  private HeldKey registration() {
    var registration =
        coordination.registry(name + "/", Codec.utf8()).register("shop", "1", "address");
    return new HeldKey(
        registration::close, task -> registration.onStatusChange(status -> task.run()));
  }

  /** Does not wait for the release, as an interrupted {@code get()} would not. */
  private HeldKey ofJetcd(KeyHolder holder) {
    Client client = Client.builder().endpoints(endpoint).build();
    var leases = client.getLeaseClient();
    long lease = leases.grant(ttl.toSeconds()).join().getID();
    leases.keepAlive(lease, Observers.observer(renewal -> {}));
    var lock = client.getLockClient().lock(ByteSequence.from(name, UTF_8), lease);
    Runnable release =
        () -> {
          var unused =
              holder == KeyHolder.JETCD_LEASE
                  ? leases.revoke(lease)
                  : client.getLockClient().unlock(lock.join().getKey());
        };
    if (holder != KeyHolder.WAIT_IN_JETCD) {
      lock.join();
    }
    return new HeldKey(
        holder == KeyHolder.WAIT_IN_JETCD ? client::close : inOrder(release, client::close),
        task ->
            leases.keepAlive(
                leases.grant(60).join().getID(), Observers.observer(renewal -> task.run())));
  }

  /** Starts a thread, and returns what interrupts it and waits a while for its end. */
  private static Runnable onWorker(Callable<?> task) {
    var ended = new CompletableFuture<Boolean>();
    Thread worker = daemon(inOrder(new FutureTask<>(task), () -> ended.complete(true)));
    worker.start();
    return inOrder(
        worker::interrupt, () -> ended.completeOnTimeout(false, 5, TimeUnit.SECONDS).join());
  }

  private static Runnable inOrder(Runnable first, Runnable second) {
    return () -> {
      first.run();
      second.run();
    };
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    return thread;
  }
}
