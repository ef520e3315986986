package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Watches with the default options, from "now". One that ends is followed by a new one. */
public final class PlainWatches implements SeededWorkload {
  private final RunContext run;
  private final List<TimedWatch> open = new ArrayList<>();

  public PlainWatches(RunContext run) {
    this.run = run;
    run.everyTick(() -> open.forEach(TimedWatch::checkProgress));
  }

  @Override
  public void start(Application application) {
    application.process.after(
        run.loop.millis(1, 1_000),
        () -> {
          if (run.isWorking() && !application.isClosed()) {
            watch(application);
          }
        });
  }

  private void watch(Application application) {
    Duration timeout = application.drawTimeout();
    AsyncKvClient kv = application.kv(timeout);
    String namespace = run.loop.oneOf(List.of("", DATA));
    TimedWatch listener = new TimedWatch(run, application, namespace, () -> start(application));
    application.call(
        "watch from now",
        timeout,
        () ->
            namespace.isEmpty()
                ? kv.watch(KeyRange.prefix(DATA), listener)
                : kv.namespace(namespace).watch(KeyRange.all(), listener),
        ending -> {
          if (ending.isSuccess()) {
            open.add(listener);
            listener.created(ending.value());
          } else {
            start(application);
          }
        });
  }

  @Override
  public List<?> outdated() {
    return open.stream().filter(TimedWatch::isOutdated).toList();
  }

  @Override
  public void close() {
    open.forEach(TimedWatch::close);
  }
}
