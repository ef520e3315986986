package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Scan;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.source.FolderName;
import dev.rondo.etcd.spring.threads.StallMonitor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.springframework.util.unit.DataSize;

/**
 * Reads all of an application's configuration folders at one revision, and watches them to find out
 * when to read them again. Only one thread at a time may read.
 *
 * <p>Watch events only trigger a new read, and their contents are ignored. etcd does not order
 * events across different watches, so applying the events directly could expose half of a
 * transaction.
 */
final class WatchedFolders {
  /**
   * The number of keys per page. etcd limits a page by keys and not by bytes, so a small page
   * bounds how much is read beyond {@code rondo.etcd.config.max-size}.
   */
  private static final int PAGE_SIZE = 16;

  private final KvClient kv;
  private final List<FolderName> names;
  private final EtcdProperties.Config config;
  private final Map<String, Watch> watches = new HashMap<>(); // closed with the client
  private final Semaphore changes = new Semaphore(0);

  WatchedFolders(KvClient kv, List<FolderName> names, EtcdProperties.Config config) {
    this.kv = kv.with(call -> call.background(true));
    this.names = names;
    this.config = config;
  }

  /** Makes {@link #awaitChange} return. This method may be called from any thread. */
  void requestRead() {
    changes.release();
  }

  boolean isWatching() {
    return config.watch();
  }

  /**
   * Says why changes have not been able to reach {@link #awaitChange} for several seconds, or
   * returns empty if the watches work. This method may be called from any thread.
   */
  Optional<String> watchProblem() {
    if (!config.watch()) {
      return Optional.empty();
    }
    List<WatchStatus> all = kv.watches();
    return names.stream()
        .flatMap(name -> watchOf(name, all).stream())
        .filter(watch -> watch.lag().compareTo(StallMonitor.LIMIT) >= 0)
        .findFirst()
        .map(WatchedFolders::describeDelay);
  }

  /**
   * The application may watch the same folder with a slow listener, so this method takes the watch
   * with the least lag.
   */
  private static Optional<WatchStatus> watchOf(FolderName name, List<WatchStatus> all) {
    KeyRange range = KeyRange.prefix(name.prefix());
    return all.stream()
        .filter(watch -> watch.range().equals(range))
        .min(Comparator.comparing(WatchStatus::lag));
  }

  private static String describeDelay(WatchStatus watch) {
    String lag = DurationText.rounded(watch.lag());
    return watch.bufferedFor().compareTo(watch.inactiveFor()) > 0
        ? "a change has been waiting for the client's executor for " + lag
        : "a watch has not been active for " + lag + ", and is " + watch.state();
  }

  /**
   * Waits until a key may have changed since the last read began. Returns immediately if the last
   * read failed with an {@link EtcdException}.
   */
  void awaitChange() throws InterruptedException {
    changes.acquire();
  }

  /**
   * Reads all folders at the latest revision.
   *
   * @throws EtcdException if a folder cannot be watched or read
   * @throws EtcdConfigurationException if the folders exceed {@code rondo.etcd.config.max-size}
   */
  ConfigSnapshot read() {
    changes.drainPermits();
    try {
      if (config.watch()) { // watch before reading, so that no change is missed
        names.forEach(name -> keepWatched(name.prefix()));
      }
      return scanAll();
    } catch (EtcdException e) {
      changes.release();
      throw e;
    }
  }

  private void keepWatched(String prefix) {
    Watch watch = watches.get(prefix);
    if (watch == null || watch.state() == WatchState.ENDED) {
      // Without resyncs, a compaction would keep the watch at a faulty member for minutes.
      watches.put(
          prefix,
          kv.watch(
              KeyRange.prefix(prefix),
              options -> options.resyncWhenCompacted(),
              new ChangeSignal()));
    }
  }

  private ConfigSnapshot scanAll() {
    List<ConfigFolder> folders = new ArrayList<>();
    Revision revision = Revision.NONE;
    long bytes = 0;
    for (FolderName name : names) {
      Scan scan = scan(name.prefix(), revision);
      revision = scan.revision();
      List<KeyValue> keys = new ArrayList<>();
      for (KeyValue each : scan) {
        bytes += each.key().size() + each.value().size();
        if (bytes > config.maxSize().toBytes()) {
          throw new EtcdConfigurationException(
              "the configuration in etcd exceeds rondo.etcd.config.max-size of "
                  + format(config.maxSize())
                  + "; the limit was reached in "
                  + name
                  + ". Raise the limit, or store less configuration");
        }
        keys.add(each);
      }
      folders.add(new ConfigFolder(name, keys));
    }
    return new ConfigSnapshot(revision, folders);
  }

  private static String format(DataSize size) {
    long bytes = size.toBytes();
    if (bytes <= 0 || bytes % 1024 != 0) {
      return bytes + " bytes";
    }
    return size.toKilobytes() % 1024 == 0
        ? size.toMegabytes() + " MiB"
        : size.toKilobytes() + " KiB";
  }

  private Scan scan(String prefix, Revision revision) {
    return kv.scan(KeyRange.prefix(prefix), scan -> scan.revision(revision).pageSize(PAGE_SIZE));
  }

  private final class ChangeSignal implements WatchListener {
    @Override
    public void onBatch(WatchBatch batch) {
      changes.release();
    }

    @Override
    public void onEnd(WatchEnd end) {
      changes.release();
    }
  }
}
