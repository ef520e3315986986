package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.seeds.progress.ClientLoad;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;

/**
 * Puts at a fixed rate, which goes on while earlier ones wait. Watches and caches see the values.
 */
public final class SteadyWriter implements SeededWorkload {
  private static final String KEY = DATA + "steady";

  private final RunContext run;

  public SteadyWriter(RunContext run) {
    this.run = run;
  }

  @Override
  public void start(Application application) {
    ClientLoad load = application.load;
    if (load.valueBytes() > 0) {
      // a twentieth of the bandwidth at most, because each watch gets the values too
      double shortest = Math.max(20, 20_000.0 * load.valueBytes() / load.bytesPerSecond());
      Duration interval = run.loop.millis(shortest, 3 * shortest);
      Bytes value = Bytes.utf8("x".repeat(load.valueBytes()));
      application.process.after(run.loop.millis(1, 4_000), () -> put(application, value, interval));
    }
  }

  private void put(Application application, Bytes value, Duration interval) {
    if (!run.isWorking() || application.isClosed()) {
      return;
    }
    application.process.after(interval, () -> put(application, value, interval));
    Duration timeout = application.drawTimeout();
    application.call(
        "put " + KEY,
        timeout,
        () -> application.kv(timeout).put(Bytes.utf8(KEY), value),
        ending -> {
          application.checkWrite(ending, timeout);
          if (ending.isSuccess()) {
            application.progress.valueArrived();
          }
        });
  }
}
