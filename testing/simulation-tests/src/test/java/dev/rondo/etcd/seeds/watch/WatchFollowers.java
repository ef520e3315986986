package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Watches of all data, which are opened, given up and closed at any moment. Each application has
 * one with a listener and one with a subscriber, which share a stream.
 */
public final class WatchFollowers implements SeededWorkload {
  private record OpenWatch(Application application, Watch watch, WatchedHistory seen) {}

  private final RunContext run;
  private final WatchSubscribers subscribers;
  private final List<OpenWatch> open = new ArrayList<>();

  public WatchFollowers(RunContext run) {
    this.run = run;
    this.subscribers = new WatchSubscribers(run);
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> watch(application, next));
    subscribers.start(application);
  }

  private void watch(Application application, Runnable next) {
    Duration timeout = application.drawTimeout();
    WatchedHistory seen = new WatchedHistory(run, application.process.toString());
    long last = run.history.current().revision();
    long start =
        run.loop.chance(0.5) ? 0 : 1 + run.loop.random().nextLong(Math.max(1, last - 20), last + 1);
    int buffer = run.loop.oneOf(List.of(2, 1_000));
    if (start != 0) {
      seen.startAfter(start - 1);
    }
    Consumer<WatchOptions> options =
        watch -> {
          watch.resyncWhenCompacted().bufferEvents(buffer);
          var unused = start == 0 ? watch.currentFirst() : watch.startRevision(Revision.of(start));
        };
    application.call(
        "watch from " + start,
        timeout,
        () -> application.kv(timeout).watch(KeyRange.prefix(DATA), options, seen),
        ending -> {
          if (ending.isSuccess()) {
            follow(new OpenWatch(application, ending.value(), seen), next);
          } else {
            next.run();
          }
        });
  }

  private void follow(OpenWatch followed, Runnable next) {
    open.add(followed);
    followed
        .application()
        .process
        .after(
            run.loop.millis(10, 20_000),
            () -> {
              if (run.isWorking()) {
                open.remove(followed);
                followed.watch().close();
              }
              next.run();
            });
  }

  @Override
  public List<?> outdated() {
    Stream<String> watches =
        open.stream()
            .filter(each -> !each.application().isClosed() && !each.seen().isUpToDate())
            .map(
                each ->
                    "a watch of " + each.application().process + " at " + each.watch().revision());
    return Stream.concat(watches, subscribers.outdated().stream()).toList();
  }

  @Override
  public void close() {
    open.forEach(each -> each.watch().close());
    subscribers.close();
  }
}
