package dev.rondo.etcd.kv.watch.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.testing.races.Races;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/**
 * Tests races on a watch buffer. Events must arrive exactly once and in order, and a watch that has
 * found the buffer full must be notified when there is room again.
 */
@FullRun.Heavy
public class WatchBufferRacesTest {
  private static final WatchEvent FIRST = event(1);
  private static final WatchEvent SECOND = event(2);

  private final AtomicInteger roomNotifications = new AtomicInteger();
  private final WatchBuffer buffer =
      new WatchBuffer(
          WatchOptions.of(watch -> watch.bufferEvents(1)),
          new WatchBuffer.Owner() {
            @Override
            public long nanoTime() {
              return 0;
            }

            @Override
            public long receivedUntil() {
              return 0;
            }

            @Override
            public void onBatchAdded() {}

            @Override
            public void onRoomAvailable() {
              roomNotifications.incrementAndGet();
            }
          });
  private final List<WatchEvent> accepted = new ArrayList<>();
  private final List<WatchEvent> received = new ArrayList<>();
  private Revision reached = Revision.NONE;
  private int refusals;

  public WatchBufferRacesTest() {
    offer(FIRST); // now the buffer is full
  }

  @Test
  void anEventEitherFitsOrFreeSpaceIsSignalledLater() {
    Races.explore(getClass(), 200, "offerSecond", "consume");
  }

  @Test
  void progressIsNotLostWhileTheLastBatchIsReleased() {
    Races.explore(getClass(), 200, "progress", "consume");
  }

  @Test
  void theCloseLeavesNothingBehind() {
    Races.explore(getClass(), 100, "offerSecond", "consume", "close");
  }

  public void offerSecond() {
    offer(SECOND);
  }

  private void offer(WatchEvent event) {
    if (buffer.offer(List.of(event), ResponseHeader.NONE) == 1) {
      accepted.add(event);
      reached = event.revision();
    } else {
      refusals++;
    }
  }

  public void progress() {
    reached = Revision.of(9);
    buffer.upTo(reached);
  }

  public void consume() {
    for (WatchBatch batch = buffer.take(); batch != null; batch = buffer.take()) {
      received.addAll(batch.events());
      buffer.release();
    }
  }

  public void close() {
    buffer.close();
  }

  @Validate
  public void validate() {
    consume();

    assertEquals(new WatchBuffer.Backlog(0, 0, Duration.ZERO), buffer.backlog());
    if (buffer.isClosed()) {
      assertEquals(accepted.subList(0, received.size()), received);
      assertTrue(
          buffer.consumed().value() <= received.size(), "only what was received is consumed");
    } else {
      assertEquals(accepted, received);
      assertEquals(reached, buffer.consumed());
      assertEquals(refusals, roomNotifications.get(), "notifications of room");
    }
  }

  private static WatchEvent event(long revision) {
    return new WatchEvent.Delete(Bytes.utf8("key"), Revision.of(revision), Optional.empty());
  }
}
