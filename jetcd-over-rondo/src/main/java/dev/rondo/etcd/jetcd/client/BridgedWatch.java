package dev.rondo.etcd.jetcd.client;

import static java.util.Objects.requireNonNull;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.options.WatchOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements jetcd's {@link Watch} client, which creates a {@link BridgedWatcher} for each watch.
 */
final class BridgedWatch implements Watch {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private final WatchStarter starter;
  private final ByteSequence namespace;
  private final OpenStreams<Watcher> watchers = new OpenStreams<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  BridgedWatch(WatchStarter starter, ByteSequence namespace) {
    this.starter = starter;
    this.namespace = namespace;
  }

  @Override
  public Watcher watch(ByteSequence key, WatchOption option, Listener listener) {
    requireNonNull(key, "key");
    if (option.withRequireLeader() && !hasWarned.getAndSet(true)) {
      log.warn(
          "withRequireLeader has no effect with Rondo: if a watch's member has no leader, the watch"
              + " fails over and resumes instead of calling onError. Remove the option, and do not"
              + " rely on onError to detect a missing leader");
    }
    BridgedWatcher watcher =
        new BridgedWatcher(watchers, option, namespace, requireNonNull(listener, "listener"));
    if (!watchers.add(watcher)) {
      throw EtcdExceptionFactory.newClosedWatchClientException();
    }
    watcher.start(starter, key);
    return watcher;
  }

  @Override
  public void requestProgress() {
    watchers.all().forEach(Watcher::requestProgress);
  }

  @Override
  public void close() {
    watchers.close().forEach(Watcher::close);
  }
}
