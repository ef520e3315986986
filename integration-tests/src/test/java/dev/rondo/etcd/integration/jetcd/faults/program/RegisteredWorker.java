package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.Lease;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/** Keeps a key with a lease, and registers anew when a callback of {@code keepAlive} says so. */
final class RegisteredWorker implements Actor {
  /** Ends in most faults. */
  static final Duration SHORT_LEASE = Duration.ofSeconds(4);

  /** Outlasts every fault. */
  static final Duration LONG_LEASE = Duration.ofMinutes(5);

  /** When a worker registers anew. Both do so if etcd says that the lease is gone. */
  enum Cue {
    ON_ERROR,
    ON_COMPLETED
  }

  private final Stage stage;
  private final String name;
  private final Duration ttl;
  private final Cue cue;
  private final Set<String> heard = new ConcurrentSkipListSet<>();
  private volatile WorkerLease current;
  private volatile boolean hasLeft;

  RegisteredWorker(Stage stage, Duration ttl, Cue cue) {
    this.stage = stage;
    this.name = "worker with " + ttl.toSeconds() + " s and " + cue;
    this.ttl = ttl;
    this.cue = cue;
  }

  @Override
  public void take(RoundStep step) {
    if (step == RoundStep.OPEN) {
      register();
      var unused = stage.eventually(() -> current.isRenewed());
    } else if (step == RoundStep.CHECK) {
      boolean isRegistered = stage.eventually(this::isRegistered);
      Notebook notebook = stage.notebook();
      notebook.check(name + ": end", Topic.WORKER_IS_REGISTERED, isRegistered, heard);
      notebook.callbacks(
          name + ": callbacks",
          ttl.equals(LONG_LEASE) ? Topic.LONG_LEASE_CALLBACKS : Topic.SHORT_LEASE_CALLBACKS,
          heard);
    }
  }

  /** The key alone says little: a new leader gives each lease its full time again. */
  private boolean isRegistered() {
    WorkerLease lease = current;
    return lease.isRenewed()
        && Stage.insist(() -> stage.kv().get(stage.key(name))).getKvs().stream()
            .anyMatch(kv -> kv.getLease() == lease.id);
  }

  private void register() {
    Lease leases = stage.client().getLeaseClient();
    WorkerLease lease = new WorkerLease(Stage.insist(this::grantAndPut));
    current = lease;
    CloseableClient renewals = leases.keepAlive(lease.id, lease);
    var unused = lease.ended.thenCompose(none -> Stage.spawn(() -> replace(renewals)));
  }

  private CompletableFuture<Long> grantAndPut() {
    long id = Stage.insist(() -> stage.client().getLeaseClient().grant(ttl.toSeconds())).getID();
    return stage
        .kv()
        .put(stage.key(name), Stage.bytes("here"), PutOption.builder().withLeaseId(id).build())
        .thenApply(put -> id);
  }

  private void replace(CloseableClient renewals) {
    renewals.close();
    if (!hasLeft) {
      register();
    }
  }

  @Override
  public void leave() {
    hasLeft = true;
    current.ended.complete(null);
  }

  private final class WorkerLease implements StreamObserver<LeaseKeepAliveResponse> {
    private final long id;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long expiry = System.nanoTime();

    WorkerLease(long id) {
      this.id = id;
    }

    boolean isRenewed() {
      return !ended.isDone() && expiry - System.nanoTime() > ttl.toNanos() / 2;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse renewal) {
      expiry = System.nanoTime() + ttl.toNanos();
    }

    @Override
    public void onError(Throwable failure) {
      boolean isGone =
          failure instanceof EtcdException etcd && etcd.getErrorCode() == ErrorCode.NOT_FOUND;
      hear(isGone ? "onError NOT_FOUND" : "onError", isGone || cue == Cue.ON_ERROR);
    }

    @Override
    public void onCompleted() {
      hear("onCompleted", cue == Cue.ON_COMPLETED);
    }

    private void hear(String callback, boolean isCue) {
      if (!ended.isDone()) {
        heard.add(callback);
      }
      if (isCue) {
        ended.complete(null);
      }
    }
  }
}
