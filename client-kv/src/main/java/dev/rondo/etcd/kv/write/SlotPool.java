package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.internal.BeforeClose;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Wire;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots of one connection. A slot is free only while no attempt of its last write can take
 * effect. Safe for use by many threads.
 */
final class SlotPool implements BeforeClose {
  private static final Logger log = LoggerFactory.getLogger(SlotPool.class);

  /** etcd deletes all slots in one revision, and checks the permission for each in some calls. */
  static final int MAX_SLOTS = 256;

  private static final Duration RENEWAL_INTERVAL = SlotLease.TTL.dividedBy(4);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final Calls calls;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile boolean isClosed;

  // guarded by this
  private final List<WriteSlot> free = new ArrayList<>();
  private final Queue<CompletableFuture<WriteSlot>> waiting = new ArrayDeque<>();
  private SlotLease lease = new SlotLease();
  private int taken;
  private long made;

  private SlotPool(Calls calls) {
    this.calls = calls.background().with(CallSettings.DEFAULT);
  }

  static SlotPool of(Calls calls) {
    return calls.shared(SlotPool.class, () -> new SlotPool(calls).renewing());
  }

  private SlotPool renewing() {
    long interval = RENEWAL_INTERVAL.toNanos();
    try {
      var unused =
          calls
              .scheduler()
              .scheduleWithFixedDelay(this::renew, interval, interval, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      isClosed = true;
    }
    return this;
  }

  private void renew() {
    SlotLease current = lease();
    current.renew(calls.within(RENEWAL_INTERVAL), () -> leaseLost(current));
  }

  private synchronized SlotLease lease() {
    return lease;
  }

  /** Returns a slot, which may have to be created. A caller that gives up ends the future. */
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

  private WriteSlot next() {
    return free.isEmpty() ? newSlot() : free.remove(free.size() - 1);
  }

  /** Returns a slot with a new name, to be used and released in place of an acquired one. */
  synchronized WriteSlot newSlot() {
    Bytes name = Bytes.utf8(Long.toHexString(lease.id()) + "-" + made++);
    return new WriteSlot(
        Wire.bytes(calls.writeSettings().slots().start().append(name)), lease, 0, 0);
  }

  /** Takes back a slot whose write can have no further effect. */
  void release(WriteSlot slot) {
    CompletableFuture<WriteSlot> waiter;
    WriteSlot handed;
    synchronized (this) {
      if (slot.lease() == lease) {
        free.add(slot);
      }
      waiter = waiting.poll();
      if (waiter == null) {
        taken--;
        return;
      }
      handed = next();
    }
    // On another thread, or writes that fail at once would call each other.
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
   * Takes back a slot whose write may still take effect. If it cannot be closed, it is left to its
   * lease.
   */
  void closeAndRelease(WriteSlot slot) {
    var unused =
        calls
            .within(SlotLease.TTL)
            .call(ExactlyOnceWrite.rpc("txn"), slot.closing(), slot::read)
            .whenComplete(
                (closed, failure) -> release(failure == null ? closed.next() : newSlot()));
  }

  /**
   * Has the free slots read again before their next use: what took one slot has likely taken all.
   */
  synchronized void slotLost() {
    free.replaceAll(slot -> slot.at(0));
  }

  synchronized void leaseLost(SlotLease lost) {
    if (lost == lease) {
      lease = new SlotLease();
      free.clear();
    }
  }

  void warnOfPlainDeletes() {
    if (!hasWarned.getAndSet(true)) {
      log.warn(
          "etcd has no space left for slots, so deletes are sent without exactlyOnce and may end with an unknown outcome");
    }
  }

  /** Returns whether the slots were deleted for good. */
  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void beforeClose() {
    isClosed = true;
    boolean wasInterrupted = Thread.interrupted();
    try {
      lease().revoke(calls.followUp()).get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      wasInterrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      log.debug("the slots stay until their lease expires", e);
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
