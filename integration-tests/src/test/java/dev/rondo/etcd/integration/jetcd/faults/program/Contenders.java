package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.options.LeaseOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Contenders for one lock or election. The first holds it when the fault begins, and one more joins
 * the queue in each step. A contender whose call fails revokes its lease.
 */
final class Contenders implements Actor {
  /** What the contenders wait for. */
  enum Prize {
    LOCK,
    LEADERSHIP
  }

  private final Stage stage;
  private final Prize prize;
  private final RoundStep release;
  private final String name;
  private final List<Long> leases = new ArrayList<>();
  private final List<CompletableFuture<Void>> contenders = new ArrayList<>();
  private final CompletableFuture<Void> held = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicInteger holders = new AtomicInteger();
  private final List<String> overlaps = new CopyOnWriteArrayList<>();

  /**
   * Creates the contenders.
   *
   * @param release the step in which the first contender lets go
   */
  Contenders(Stage stage, Prize prize, RoundStep release) {
    this.stage = stage;
    this.prize = prize;
    this.release = release;
    this.name = prize + " released " + release;
  }

  @Override
  public void take(RoundStep step) {
    if (step == release) {
      released.complete(null);
    }
    switch (step) {
      case OPEN -> {
        Stream.generate(stage::lease).limit(5).forEach(leases::add);
        CompletableFuture.anyOf(held, addContender()).join();
        addAndAwaitItsKey();
      }
      case BEFORE -> addAndAwaitItsKey();
      case DURING -> contenders.add(nextContender());
      case AFTER -> {
        contenders.add(nextContender());
        contenders.forEach(CompletableFuture::join);
      }
      case CHECK ->
          stage
              .notebook()
              .check(name + ": end", Topic.ONE_HOLDS_AT_A_TIME, overlaps.isEmpty(), overlaps);
    }
  }

  private void addAndAwaitItsKey() {
    ByteSequence key = stage.key(name + "/" + Long.toHexString(leases.get(contenders.size())));
    CompletableFuture<Void> contender = addContender();
    var unused =
        stage.eventually(
            () -> contender.isDone() || Stage.insist(() -> stage.kv().get(key)).getCount() > 0);
  }

  private CompletableFuture<Void> addContender() {
    CompletableFuture<Void> contender = nextContender();
    contenders.add(contender);
    return contender;
  }

  private CompletableFuture<Void> nextContender() {
    String who = name + ", contender " + contenders.size();
    long lease = leases.get(contenders.size());
    return Stage.spawn(
        () -> {
          if (!(prize == Prize.LOCK ? lock(who, lease) : lead(who, lease))) {
            revoke(lease);
          }
        });
  }

  private boolean lock(String who, long lease) {
    var locks = stage.client().getLockClient();
    Optional<LockResponse> lock = call(who, Topic.LOCK, () -> locks.lock(stage.key(name), lease));
    if (lock.isEmpty()) {
      return false;
    }
    hold(who, () -> {});
    return call(who, Topic.UNLOCK, () -> locks.unlock(lock.get().getKey())).isPresent();
  }

  private boolean lead(String who, long lease) {
    Election elections = stage.client().getElectionClient();
    Optional<LeaderKey> key =
        call(
                who,
                Topic.CAMPAIGN,
                () -> elections.campaign(stage.key(name), lease, Stage.bytes(who)))
            .map(won -> won.getLeader());
    if (key.isEmpty()) {
      return false;
    }
    hold(
        who,
        () -> {
          var unused =
              call(who, Topic.PROCLAIM, () -> elections.proclaim(key.get(), Stage.bytes("news")));
          call(who, Topic.LEADER, () -> elections.leader(stage.key(name)))
              .filter(leader -> leader.getKv().getLease() != lease)
              .ifPresent(leader -> overlaps.add(who + " sees another leader"));
        });
    return call(who, Topic.RESIGN, () -> elections.resign(key.get())).isPresent();
  }

  private void hold(String who, Runnable work) {
    if (holders.incrementAndGet() > 1) {
      overlaps.add(who + " is not alone");
    }
    held.complete(null);
    released.join();
    work.run();
    holders.decrementAndGet();
  }

  private void revoke(long lease) {
    Lease client = stage.client().getLeaseClient();
    while (Stage.insist(() -> client.timeToLive(lease, LeaseOption.DEFAULT)).getTTL() > 0) {
      client.revoke(lease).exceptionally(failure -> null).join();
    }
  }

  private <T> Optional<T> call(String who, Topic topic, Supplier<CompletableFuture<T>> call) {
    return stage.notebook().call(who + ": " + topic, topic, call, result -> "");
  }
}
