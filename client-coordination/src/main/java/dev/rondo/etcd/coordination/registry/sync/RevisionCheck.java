package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.GetOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Reads etcd's revision at intervals. Behind {@code etcd grpc-proxy}, a watch stays open and silent
 * through an outage and after a restore. This read fails in the former case. In the latter it shows
 * the connection that the revision has gone back, and the connection has the cache reloaded. Used
 * by the tasks of a directory only.
 */
final class RevisionCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final TaskLoop tasks;
  private final AsyncKvClient kv;
  private final KeyRange key;
  private final LastFailure failure;
  private final Backoff backoff;
  private @Nullable Timer timer; // null once stopped

  /** Starts to read the first key of {@code range}, and reports each outcome to {@code failure}. */
  RevisionCheck(RegistryContext<?> context, TaskLoop tasks, KeyRange range, LastFailure failure) {
    this.tasks = tasks;
    this.kv = context.kv().async().with(context.settingsFor(tasks));
    this.key = KeyRange.key(range.start());
    this.failure = failure;
    this.backoff = context.newBackoff();
    this.timer = tasks.after(INTERVAL, this::read);
  }

  private void read() {
    var unused =
        kv.get(key, GetOptions::countOnly)
            .whenComplete((result, thrown) -> tasks.execute(() -> ended(thrown)));
  }

  private void ended(@Nullable Throwable thrown) {
    if (timer == null) {
      return;
    }
    if (thrown == null) {
      failure.clear();
      backoff.reset();
    } else {
      failure.set(thrown);
    }
    timer = tasks.after(thrown == null ? INTERVAL : backoff.next(), this::read);
  }

  void stop() {
    Timer.stop(timer);
    timer = null;
  }
}
