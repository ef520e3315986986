package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.Objects;
import java.util.concurrent.Flow;

/**
 * A reactive publisher of watch batches, which creates a separate watch for each subscriber.
 * Immutable.
 */
public final class WatchPublisher implements Flow.Publisher<WatchBatch> {
  private final Calls calls;
  private final Namespace namespace;
  private final KeyRange range;
  private final WatchOptions options;

  /** Creates a publisher. It sends nothing to etcd until it has a subscriber. */
  public WatchPublisher(Calls calls, Namespace namespace, KeyRange range, WatchOptions options) {
    this.calls = calls;
    this.namespace = namespace;
    this.range = Objects.requireNonNull(range, "range");
    this.options = options;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super WatchBatch> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    var unused =
        calls.observe(
            "watch",
            steps -> {
              WatchHandle watch = new WatchHandle(steps, namespace, range, options, null);
              return new WatchSubscription(watch, subscriber, calls.executor()).start();
            });
  }

  @Override
  public String toString() {
    return "WatchPublisher[range=" + range + ", options=" + options + "]";
  }
}
