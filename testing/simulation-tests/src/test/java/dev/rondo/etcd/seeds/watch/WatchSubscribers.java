package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Subscribers to all data, which request a few batches now and then, and cancel at any moment. */
final class WatchSubscribers implements SeededWorkload {
  private final RunContext run;
  private final List<HesitantSubscriber> open = new ArrayList<>();

  WatchSubscribers(RunContext run) {
    this.run = run;
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> subscribe(application, next));
  }

  private void subscribe(Application application, Runnable next) {
    int buffer = run.loop.oneOf(List.of(2, 1_000));
    application
        .kv(application.drawTimeout())
        .watchPublisher(KeyRange.prefix(DATA), watch -> watch.currentFirst().bufferEvents(buffer))
        .subscribe(new HesitantSubscriber(application, next));
  }

  @Override
  public List<?> outdated() {
    return open.stream()
        .filter(each -> each.application.isClosed() || !each.seen.isUpToDate())
        .map(each -> "a subscriber of " + each.application)
        .toList();
  }

  @Override
  public void close() {
    List.copyOf(open).forEach(HesitantSubscriber::cancel);
  }

  private final class HesitantSubscriber implements Flow.Subscriber<WatchBatch> {
    private final Application application;
    private final Runnable next;
    private final WatchedHistory seen;
    private Flow.@Nullable Subscription subscription;
    private long demand;
    private boolean hasReceived;

    HesitantSubscriber(Application application, Runnable next) {
      this.application = application;
      this.next = next;
      this.seen = new WatchedHistory(run, application.toString());
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      open.add(this);
      requestLater();
      application.process.after(run.loop.millis(1, 20_000), this::leave);
    }

    @Override
    public void onNext(WatchBatch batch) {
      run.check(open.contains(this), "a batch after the end of a subscription");
      run.check(demand > 0, "a batch without demand");
      hasReceived = true;
      seen.onBatch(batch);
      if (--demand == 0) {
        requestLater();
      }
    }

    @Override
    public void onError(Throwable failure) {
      run.check(open.remove(this), "an error after the end of a subscription");
      boolean isNotCreated =
          !hasReceived
              && failure instanceof EtcdException known
              && (known.code().category() == Code.Category.RETRY_LATER
                  || (known.code() == Code.CLUSTER_ID_MISMATCH && run.hasNewClusterId()));
      run.check(isNotCreated || application.isClosed(), "a subscription has failed: %s", failure);
    }

    @Override
    public void onComplete() {
      run.check(false, "a watch has completed");
    }

    private void requestLater() {
      application.process.after(run.loop.millis(1, 3_000), this::request);
    }

    private void request() {
      if (application.etcd.kv().watches().stream()
          .anyMatch(watch -> watch.state() == WatchState.BEHIND)) {
        run.reach("paused watch");
      }
      demand = run.isWorking() ? run.loop.random().nextLong(1, 5) : Long.MAX_VALUE;
      Objects.requireNonNull(subscription).request(demand);
    }

    private void leave() {
      if (run.isWorking()) {
        cancel();
      }
      next.run();
    }

    private void cancel() {
      open.remove(this);
      Objects.requireNonNull(subscription).cancel();
    }
  }
}
