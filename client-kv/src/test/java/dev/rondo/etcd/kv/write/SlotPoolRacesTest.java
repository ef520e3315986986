package dev.rondo.etcd.kv.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.races.Races;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/**
 * Tests races in a pool that has one free slot left. No slot may be given to two writes, and no
 * slot may be lost.
 */
@FullRun.Heavy
public class SlotPoolRacesTest {
  private final SlotPool pool = SlotPool.of(new InlineCalls());
  private final List<WriteSlot> held = new ArrayList<>();
  private final Queue<CompletableFuture<WriteSlot>> requests = new ConcurrentLinkedQueue<>();
  private volatile WriteSlot discarded;

  public SlotPoolRacesTest() {
    while (held.size() < SlotPool.MAX_SLOTS - 1) {
      held.add(pool.acquire().join());
    }
  }

  @Test
  void twoWritesTakeTurnsWithTheLastSlot() {
    Races.explore(getClass(), 60, "acquireAndRelease", "acquire");
  }

  @Test
  void aSlotHandedToAnAbandonedWriteReturnsToThePool() {
    Races.explore(getClass(), 60, "acquireAndGiveUp", "acquireAndRelease");
  }

  @Test
  void aDiscardedSlotIsNotUsedAgain() {
    Races.explore(getClass(), 60, "acquireAndDiscard", "acquire");
  }

  public void acquire() {
    requests.add(pool.acquire());
  }

  public void acquireAndRelease() {
    acquire();
    pool.release(held.remove(0));
  }

  public void acquireAndDiscard() {
    acquire();
    discarded = held.remove(0);
    pool.discard(discarded);
  }

  public void acquireAndGiveUp() {
    CompletableFuture<WriteSlot> request = pool.acquire();
    if (!request.cancel(false)) {
      pool.release(request.join());
    }
  }

  @Validate
  public void validate() {
    for (CompletableFuture<WriteSlot> request : requests) {
      assertTrue(request.isDone(), "no write waits while a slot is free");
      held.add(request.join());
    }
    assertEachSlotExistsOnce();
  }

  private void assertEachSlotExistsOnce() {
    for (var rest = pool.acquire(); rest.isDone(); rest = pool.acquire()) {
      held.add(rest.join());
    }
    assertEquals(SlotPool.MAX_SLOTS, held.size(), "slots");
    assertEquals(SlotPool.MAX_SLOTS, new HashSet<>(held).size(), "different slots");
    assertFalse(held.contains(discarded), "a discarded slot is in use");
  }

  private static final class InlineCalls extends FakeCalls {
    InlineCalls() {
      super(new ExecutorScheduler(new FakeTime(), () -> 0, new SplittableRandom(1)), List.of());
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }
  }
}
