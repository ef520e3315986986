package dev.rondo.etcd.coordination;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseTimeToLive;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of released locks that a restore from a backup has brought back. Their session
 * keeps them alive, so everybody would wait for them forever. A restore cannot always be detected,
 * so this looks once in each time to live. Used in the recipes' tasks only.
 */
final class LeftoverKeys {
  private final AsyncKvClient kv;
  private final AsyncLeaseClient leases;
  private final KeptLease lease;
  private final ScheduledExecutorService tasks;
  private final Predicate<Bytes> isReleased;
  private @Nullable Future<?> timer;

  LeftoverKeys(
      Connection connection,
      KeptLease lease,
      ScheduledExecutorService tasks,
      Predicate<Bytes> isReleased) {
    this.kv = KvClient.over(connection).async().with(settings -> settings.executor(tasks));
    this.leases = LeaseClient.over(connection).async().with(settings -> settings.executor(tasks));
    this.lease = lease;
    this.tasks = tasks;
    this.isReleased = isReleased;
  }

  /** Starts to look, unless that has happened before. */
  void start() {
    if (timer == null) {
      long interval = lease.ttl().toSeconds();
      timer = tasks.scheduleWithFixedDelay(this::look, interval, interval, SECONDS);
    }
  }

  /** A call that fails is made again the next time. */
  private void look() {
    var unused =
        leases
            .timeToLiveWithKeys(lease.id())
            .thenAccept(found -> found.ifPresent(this::deleteReleased));
  }

  private void deleteReleased(LeaseTimeToLive found) {
    for (Bytes key : found.keys()) {
      if (isReleased.test(key)) {
        var unused = kv.delete(key);
      }
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
