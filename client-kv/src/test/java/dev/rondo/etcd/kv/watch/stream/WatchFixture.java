package dev.rondo.etcd.kv.watch.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.TestClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** A {@link FakeWatchServer} on fake time, together with a client that uses it. */
public final class WatchFixture {
  public static final Duration TICK = Duration.ofMillis(1);

  public final FakeTime time = new FakeTime();
  public final FakeWatchServer server = new FakeWatchServer(time);
  public final ModelStore store = server.store;
  public final AsyncKvClient kv = TestClient.over(server);

  /**
   * A watch listener that records its callbacks. It asserts that the changes in each batch are in
   * order, that no revision appears in two batches, and that no batch follows the end of the watch.
   */
  public static final class RecordingWatchListener implements WatchListener {
    public final List<WatchEvent> events = new ArrayList<>();
    public final List<WatchBatch> batches = new ArrayList<>();
    public final List<WatchEnd> ends = new ArrayList<>();
    public final List<Throwable> errors = new ArrayList<>();
    public Consumer<WatchBatch> onBatch = batch -> {};
    private final Set<Long> revisions = new HashSet<>(); // of changes in earlier batches

    @Override
    public void onBatch(WatchBatch batch) {
      assertThat(ends).as("nothing follows the end").isEmpty();
      List<Long> own = changes(batch.events()).map(event -> event.revision().value()).toList();
      assertThat(own).isSorted().noneMatch(revisions::contains);
      revisions.addAll(own);
      batches.add(batch);
      events.addAll(batch.events());
      onBatch.accept(batch);
    }

    @Override
    public void onEnd(WatchEnd end) {
      ends.add(end);
    }

    @Override
    public void onError(Throwable thrown) {
      errors.add(thrown);
    }

    public List<WatchEvent> changes() {
      return changes(events).toList();
    }

    private static java.util.stream.Stream<WatchEvent> changes(List<WatchEvent> events) {
      return events.stream().filter(WatchEvent.Change.class::isInstance);
    }

    public <T extends WatchEvent> List<T> notices(Class<T> type) {
      return events.stream().filter(type::isInstance).map(type::cast).toList();
    }
  }

  public CompletableFuture<Watch> start(
      RecordingWatchListener recordingWatchListener, Consumer<WatchOptions> options) {
    CompletableFuture<Watch> watch = kv.watch(KeyRange.all(), options, recordingWatchListener);
    run();
    return watch;
  }

  public Watch watch(
      RecordingWatchListener recordingWatchListener, Consumer<WatchOptions> options) {
    CompletableFuture<Watch> watch = start(recordingWatchListener, options);
    assertThat(watch).isCompleted();
    return watch.join();
  }

  public Watch watch(RecordingWatchListener recordingWatchListener) {
    return watch(recordingWatchListener, options -> {});
  }

  public void put(String... keys) {
    store.put(keys);
    server.pump();
    run();
  }

  /**
   * Runs the client's due tasks and the application callbacks that they trigger, until none are
   * left. Does not advance the time.
   */
  public void run() {
    advance(Duration.ZERO);
  }

  public void advance(Duration step) {
    time.advance(step);
    while (server.hasUserTasks()) {
      server.runUsers();
      time.runDue();
    }
  }

  /** Returns the changes that a watch starting at {@code revision} should deliver. */
  public List<WatchEvent> changesFrom(long revision) {
    return changesFrom(revision, false);
  }

  public List<WatchEvent> changesFrom(long revision, boolean isPrevKv) {
    return store.changesFrom(revision, isPrevKv);
  }

  public static EtcdException exception(CompletableFuture<?> failed) {
    assertThat(failed).isCompletedExceptionally();
    return (EtcdException) catchThrowableOfType(CompletionException.class, failed::join).getCause();
  }
}
