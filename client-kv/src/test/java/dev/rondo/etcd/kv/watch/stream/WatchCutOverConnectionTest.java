package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/**
 * Repeats the cases of {@link WatchCutTest} with the failures that only a real connection can have:
 * the server sends an HTTP/2 GOAWAY, or stops responding. The cases run concurrently, because the
 * client takes a while to detect a server that has stopped responding.
 */
@Timeout(120)
class WatchCutOverConnectionTest {
  private enum Break {
    /** The server sends GOAWAY, and open streams may continue. */
    GO_AWAY,
    /** The server sends GOAWAY, and the TCP connection is cut right afterwards. */
    GO_AWAY_AND_END,
    SILENCE;

    void begin(ScriptedServer server) {
      switch (this) {
        case GO_AWAY -> server.goAway();
        case GO_AWAY_AND_END -> {
          server.goAway();
          server.proxy().cut();
        }
        case SILENCE -> server.proxy().blackhole();
      }
    }
  }

  private static final Duration PATIENCE = ofSeconds(60);

  private List<Cell> cells = List.of();

  @AfterEach
  void close() {
    cells.forEach(Cell::close);
  }

  @TestFactory
  Stream<DynamicTest> aBrokenConnectionNeverLosesDuplicatesOrSplitsARevision() {
    cells =
        Arrays.stream(Break.values())
            .flatMap(
                breaking ->
                    Arrays.stream(CutPlace.values())
                        .flatMap(
                            place ->
                                Stream.of(Revision.NONE, Revision.of(3))
                                    .map(start -> new Cell(breaking, place, start))))
            .toList();
    long begin = System.nanoTime();
    await()
        .pollInterval(ofMillis(50))
        .atMost(PATIENCE.multipliedBy(2))
        .until(
            () ->
                cells.stream().filter(cell -> !cell.goOn()).count() == 0
                    || System.nanoTime() - begin > PATIENCE.toNanos());
    return cells.stream().map(cell -> DynamicTest.dynamicTest(cell.toString(), cell::check));
  }

  /**
   * One test case: a watch and two servers. The connection to each server breaks once, at the same
   * {@link CutPlace}.
   */
  private static final class Cell implements AutoCloseable, WatchListener {
    private final Break breaking;
    private final CutPlace place;
    private final Revision start;
    private final WatchServers given = new WatchServers();
    private volatile CompletableFuture<Watch> watch = new CompletableFuture<>();
    private final List<WatchBatch> heard = new CopyOnWriteArrayList<>();
    private final List<WatchEnd> ends = new CopyOnWriteArrayList<>();
    private final AtomicInteger cuts = new AtomicInteger();

    // The following fields are written while holding the lock of the WatchServers.
    private volatile long firstCreatedAt; // the store's revision when the watch was created
    private volatile boolean hasForgotten; // the client resumed the watch without a start revision
    private volatile long last; // the revision of the final write after all cuts; 0 until then
    private WatchServers.@Nullable ServerWatch current;
    private CutPlace.Sent sent = new CutPlace.Sent(); // on the current stream

    Cell(Break breaking, CutPlace place, Revision start) {
      this.breaking = breaking;
      this.place = place;
      this.start = start;
      given.put("a");
      given.put("b", "c", "d");
      given.delete("a", "b");
      given.put("e", "f");
      given.isFragmenting = place == CutPlace.BETWEEN_FRAGMENTS;
      given.beforeSending = this::beforeSending;
      for (ScriptedServer server : given.servers) {
        server.on(
            KVGrpc.getRangeMethod(),
            (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
      }
      watch =
          given
              .kv
              .with(call -> call.timeout(PATIENCE))
              .async()
              .watch(KeyRange.all(), options -> options.startRevision(start), this);
    }

    private void beforeSending(WatchServers.ServerWatch serverWatch, WatchResponse message) {
      if (serverWatch != current) {
        current = serverWatch;
        sent = new CutPlace.Sent();
      }
      if (sent.isBefore(place, message, given.store) && cuts.get() < wantedCuts()) {
        cuts.incrementAndGet();
        given.store.put("gap" + cuts, "other" + cuts);
        given.servers.forEach(server -> server.proxy().heal());
        breaking.begin(serverWatch.server);
        current = null; // if the stream survives the break, track its messages from scratch
      }
      sent.add(message);
      if (message.getCreated() && serverWatch.request.getStartRevision() == 0) {
        // If earlier create responses were lost, the latest one counts.
        firstCreatedAt = message.getHeader().getRevision();
        hasForgotten |= watch.isDone();
      }
    }

    /**
     * Returns how often the connection should break. A stream survives a plain GOAWAY, so the watch
     * is created only once, and there is only one chance to break before its creation.
     */
    private int wantedCuts() {
      return breaking == Break.GO_AWAY && place == CutPlace.BEFORE_CREATED ? 1 : 2;
    }

    /**
     * Makes the next write that this case needs, if any. Returns whether the listener has received
     * all changes.
     */
    boolean goOn() {
      if (last > 0) {
        return toldUpTo() >= last;
      }
      // The client detects an unresponsive server sooner if a call is waiting for it than if there
      // are only idle streams.
      var unused = given.kv.async().get("key");
      if (cuts.get() < wantedCuts()) {
        given.put("g", "h", "i");
        given.progress();
      } else if (watch.isDone()) {
        synchronized (given) {
          given.put("last", "of all");
          last = given.store.revision();
        }
      }
      return false;
    }

    private long toldUpTo() {
      return heard.isEmpty() ? 0 : heard.get(heard.size() - 1).revision().value();
    }

    void check() {
      assertThat(cuts).hasValue(wantedCuts());
      assertThat(watch).isCompleted();
      assertThat(hasForgotten).as("began at another now though it had one").isFalse();
      long first = start.value() == 0 ? firstCreatedAt + 1 : start.value();
      assertThat(changes()).isEqualTo(changesFrom(first));
      assertThat(heard.stream().flatMap(Cell::revisions))
          .as("no revision is in two batches")
          .doesNotHaveDuplicates();
      assertThat(ends).isEmpty();
      assertThat(watch.join().end()).isEmpty();
    }

    private List<WatchEvent> changes() {
      return heard.stream()
          .flatMap(batch -> batch.events().stream())
          .filter(Cell::isChange)
          .toList();
    }

    private static Stream<Revision> revisions(WatchBatch batch) {
      return batch.events().stream().filter(Cell::isChange).map(WatchEvent::revision).distinct();
    }

    private static boolean isChange(WatchEvent event) {
      return event instanceof WatchEvent.Change;
    }

    private List<WatchEvent> changesFrom(long revision) {
      return given.store.changesFrom(revision, false);
    }

    @Override
    public void onBatch(WatchBatch batch) {
      heard.add(batch);
    }

    @Override
    public void onEnd(WatchEnd end) {
      ends.add(end);
    }

    @Override
    public void close() {
      given.close();
    }

    @Override
    public String toString() {
      return breaking + " " + place + " from " + (start.value() == 0 ? "now" : start);
    }
  }
}
