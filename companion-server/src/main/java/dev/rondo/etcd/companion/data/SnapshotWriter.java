package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes snapshots on its own thread, and deletes the segments that they cover. Of the snapshots
 * that wait, only the newest is written. One thread calls it at a time.
 */
final class SnapshotWriter implements AutoCloseable {
  private final Disk disk;
  private final Consumer<Throwable> failed;
  private final ExecutorService thread = Executors.newSingleThreadExecutor(SnapshotWriter::daemon);
  private final AtomicReference<@Nullable StateSnapshot> waiting = new AtomicReference<>();
  private CompletableFuture<Void> finished = CompletableFuture.completedFuture(null);
  private volatile long latestBytes;

  SnapshotWriter(Disk disk, Consumer<Throwable> failed) throws IOException {
    this.disk = disk;
    this.failed = failed;
    this.latestBytes = disk.size(SnapshotFile.NAME);
  }

  private static Thread daemon(Runnable task) {
    var thread = new Thread(task, "companion-snapshot");
    thread.setDaemon(true);
    return thread;
  }

  long latestBytes() {
    return latestBytes;
  }

  /** Completes when the last submitted snapshot is written, or its failure reported. */
  CompletableFuture<Void> finished() {
    return finished;
  }

  void submit(StateSnapshot snapshot) {
    var outdated = waiting.getAndSet(snapshot);
    if (outdated != null) {
      outdated.close(); // its task has not begun, and will write the new one
    } else {
      finished = CompletableFuture.runAsync(this::writeWaiting, thread);
    }
  }

  private void writeWaiting() {
    try (var snapshot = Objects.requireNonNull(waiting.getAndSet(null))) {
      SnapshotFile.write(disk, snapshot);
      latestBytes = disk.size(SnapshotFile.NAME);
      JournalSegment.deleteCovered(snapshot.index(), disk);
    } catch (IOException | RuntimeException | Error e) {
      failed.accept(e);
    }
  }

  /** Waits for the submitted snapshots. */
  @Override
  public void close() {
    thread.shutdown();
    finished.join();
  }
}
