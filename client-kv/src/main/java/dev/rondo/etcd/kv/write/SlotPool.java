package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.internal.BeforeClose;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.runtime.CloseWait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pool of {@linkplain WriteSlot slots} for one connection's exactly-once writes. It also renews
 * the slots' leases, and revokes them when the connection is closed. A slot becomes free only when
 * no attempt of its last write can be applied any more. Thread-safe.
 */
final class SlotPool implements BeforeClose {
  private static final Logger log = LoggerFactory.getLogger(SlotPool.class);

  /**
   * The maximum number of slots in use at a time, and so of exactly-once writes in flight. Further
   * writes wait for a free slot.
   */
  static final int MAX_SLOTS = 256;

  /**
   * The maximum number of slots that are attached to one lease. When a lease ends, etcd deletes all
   * its keys in one revision. {@code etcdctl make-mirror} replays that revision as one transaction,
   * and exits if the transaction exceeds etcd's default limit of 128 operations.
   */
  private static final int MAX_SLOTS_PER_LEASE = 128;

  private static final Duration RENEWAL_INTERVAL = SlotLease.TTL.dividedBy(4);

  private final Calls calls;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile boolean isClosed;

  // guarded by this
  private final List<WriteSlot> free = new ArrayList<>();
  private final Queue<CompletableFuture<WriteSlot>> waiting = new ArrayDeque<>();
  private final Map<SlotLease, LeaseUse> leases = new LinkedHashMap<>(); // the leases to renew
  private int taken;

  /**
   * What the pool does with a lease. Only the slots of a {@code KEEP} lease are used for new
   * writes.
   */
  private enum LeaseFate {
    KEEP,
    /** The lease is revoked when the last write that uses one of its slots has finished. */
    REVOKE,
    /** The lease is left to expire, because a copy of this process may be using it. */
    LET_EXPIRE
  }

  private static final class LeaseUse {
    int made;
    int taken;
    LeaseFate fate = LeaseFate.KEEP;
  }

  private SlotPool(Calls calls) {
    this.calls = calls.background().with(CallSettings.DEFAULT);
  }

  static SlotPool of(Calls calls) {
    return calls.shared(SlotPool.class, () -> new SlotPool(calls).renewing());
  }

  private SlotPool renewing() {
    calls.scheduler().every(RENEWAL_INTERVAL, Runnable::run, this::renew);
    isClosed = calls.scheduler().isClosed();
    return this;
  }

  private void renew() {
    for (SlotLease lease : leases(fate -> true)) {
      lease.renew(calls.within(RENEWAL_INTERVAL), () -> retire(lease, LeaseFate.LET_EXPIRE));
    }
  }

  private synchronized List<SlotLease> leases(Predicate<LeaseFate> wanted) {
    return leases.keySet().stream().filter(lease -> wanted.test(use(lease).fate)).toList();
  }

  private LeaseUse use(SlotLease lease) {
    return Objects.requireNonNull(leases.get(lease));
  }

  /**
   * Returns a future that completes when a slot is available. The slot may not exist in etcd yet.
   * To stop waiting, the caller cancels or fails the future.
   */
  synchronized CompletableFuture<WriteSlot> acquire() {
    if (taken < MAX_SLOTS) {
      taken++;
      return CompletableFuture.completedFuture(next());
    }
    while (!waiting.isEmpty() && waiting.element().isDone()) {
      waiting.remove();
    }
    CompletableFuture<WriteSlot> later = new CompletableFuture<>();
    waiting.add(later);
    return later;
  }

  private synchronized WriteSlot next() {
    WriteSlot slot = free.isEmpty() ? newSlot() : free.remove(free.size() - 1);
    use(slot.lease()).taken++;
    return slot;
  }

  private WriteSlot newSlot() {
    SlotLease lease =
        leases(LeaseFate.KEEP::equals).stream()
            .filter(kept -> use(kept).made < MAX_SLOTS_PER_LEASE)
            .findFirst()
            .orElseGet(
                () ->
                    new SlotLease(calls.scheduler().uniqueId(), calls.history().latest().epoch()));
    int number = leases.computeIfAbsent(lease, absent -> new LeaseUse()).made++;
    Bytes name = Bytes.utf8(Long.toHexString(lease.id()) + "-" + number);
    return new WriteSlot(
        Wire.bytes(calls.writeSettings().slots().start().append(name)), lease, 0, 0);
  }

  /**
   * Takes back a lost slot, and returns a replacement, which the caller must release instead. The
   * replacement has another lease, because whatever caused the loss has probably affected all slots
   * of the old lease.
   */
  WriteSlot replaceLost(WriteSlot lost) {
    retire(lost.lease(), LeaseFate.LET_EXPIRE);
    putBack(lost);
    return next();
  }

  /**
   * Takes back a slot that must not be used again. The slot is deleted when the pool revokes its
   * lease.
   */
  void discard(WriteSlot slot) {
    retire(slot.lease(), LeaseFate.REVOKE);
    release(slot);
  }

  private synchronized void retire(SlotLease lease, LeaseFate fate) {
    LeaseUse use = leases.get(lease);
    if (use != null && use.fate != LeaseFate.LET_EXPIRE) {
      use.fate = fate;
      free.removeIf(slot -> slot.lease() == lease);
      if (use.taken == 0) {
        leases.remove(lease);
      }
    }
  }

  private void putBack(WriteSlot slot) {
    boolean isToRevoke = false;
    synchronized (this) {
      LeaseUse use = use(slot.lease());
      use.taken--;
      if (use.fate == LeaseFate.KEEP) {
        free.add(slot);
      } else if (use.taken == 0) {
        leases.remove(slot.lease());
        isToRevoke = use.fate == LeaseFate.REVOKE;
      }
    }
    if (isToRevoke) { // if the revocation fails, the lease expires
      var unused = slot.lease().revoke(calls);
    }
  }

  /**
   * Takes back a slot for reuse. Call this method only if no attempt of the slot's last write can
   * still be applied.
   */
  void release(WriteSlot slot) {
    putBack(slot);
    CompletableFuture<WriteSlot> waiter;
    WriteSlot handed;
    synchronized (this) {
      waiter = waiting.poll();
      if (waiter == null) {
        taken--;
        return;
      }
      handed = next();
    }
    // Hand the slot over on another thread. Otherwise waiting writes that fail immediately would
    // release the slot to each other recursively.
    calls
        .executor()
        .execute(
            () -> {
              if (!waiter.complete(handed)) {
                release(handed);
              }
            });
  }

  /**
   * Takes back a slot whose write may still be applied. The pool first voids the slot in the
   * background, which prevents that, and only then reuses it.
   */
  void voidAndRelease(WriteSlot slot) {
    var unused =
        calls
            .within(SlotLease.TTL)
            .call(WriteSlot.rpc("txn"), slot.voiding(), slot::read)
            .whenComplete(
                (reading, failure) -> {
                  if (failure != null) {
                    discard(slot);
                  } else {
                    release(
                        reading.state() == WriteSlot.SlotState.LOST
                            ? replaceLost(slot)
                            : reading.next());
                  }
                });
  }

  void warnOfPlainDeletes() {
    if (!hasWarned.getAndSet(true)) {
      log.warn(
          "etcd has no space left for slots (the helper keys for exactlyOnce), so deletes are sent"
              + " without exactlyOnce and may end with an unknown outcome. Compact the history,"
              + " defragment each member, and disarm etcd's NOSPACE alarm");
    }
  }

  /** Returns whether the connection is closing or closed, which deletes the slots permanently. */
  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void beforeClose() {
    isClosed = true;
    CompletableFuture<?> revoked = calls.scheduler().callOnOwnThread(this::revokeAll);
    calls.scheduler().closeWait().await(revoked, CloseWait.AT_CLIENT_CLOSE);
    if (!revoked.isDone() || revoked.isCompletedExceptionally()) {
      Throwable failure = revoked.handle((done, why) -> why).getNow(null);
      log.debug(
          "could not delete the slots of exactly-once writes while closing;"
              + " they remain in etcd until their lease expires",
          failure);
    }
  }

  private CompletableFuture<?> revokeAll() {
    return CompletableFuture.allOf(
        leases(fate -> fate != LeaseFate.LET_EXPIRE).stream()
            .map(lease -> lease.revoke(calls.followUp()))
            .toArray(CompletableFuture<?>[]::new));
  }
}
