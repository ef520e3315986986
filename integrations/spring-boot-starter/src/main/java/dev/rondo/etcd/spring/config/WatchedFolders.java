package dev.rondo.etcd.spring.config;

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
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.source.FolderName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.springframework.util.unit.DataSize;

/**
 * Reads the folders of an application at one revision, and knows when to read them again. One
 * thread uses it at a time.
 *
 * <p>The watches are only a signal. etcd does not order the events of different watches, so
 * applying them could show half a transaction.
 */
final class WatchedFolders {
  /** Bounds what is read beyond the limit of the size: etcd limits pages by keys, not by bytes. */
  private static final int PAGE_SIZE = 16;

  private final KvClient kv;
  private final List<FolderName> names;
  private final EtcdProperties.Config config;
  private final Map<String, Watch> watches = new HashMap<>(); // they end with the connection
  private final Semaphore changes = new Semaphore(0);

  WatchedFolders(KvClient kv, List<FolderName> names, EtcdProperties.Config config) {
    this.kv = kv.with(call -> call.background(true));
    this.names = names;
    this.config = config;
  }

  /** Ends the wait for a change. Any thread may call it. */
  void requestRead() {
    changes.release();
  }

  boolean isWatching() {
    return config.watch();
  }

  /**
   * Waits until a key may have changed since the last read began, or until it is time to poll, if
   * the user has asked for that. Returns at once if etcd failed that read.
   */
  void awaitChange() throws InterruptedException {
    Duration pollInterval = config.pollInterval();
    if (pollInterval == null) {
      changes.acquire();
    } else {
      var unused = changes.tryAcquire(pollInterval.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Returns the newest revision.
   *
   * @throws EtcdException if a folder cannot be watched or read
   * @throws EtcdConfigurationException if the folders are too large
   */
  ConfigSnapshot read() {
    changes.drainPermits();
    try {
      if (config.watch()) { // first, so that no change falls between the two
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
      watches.put(prefix, kv.watch(KeyRange.prefix(prefix), new ChangeSignal()));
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
