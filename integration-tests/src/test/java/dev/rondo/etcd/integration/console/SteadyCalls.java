package dev.rondo.etcd.integration.console;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An application with a lease and a watch, which reads and writes some times a second. */
final class SteadyCalls implements AutoCloseable {
  private final Etcd etcd;
  private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(2);

  SteadyCalls(List<String> endpoints) {
    etcd = Etcd.builder().endpoints(endpoints).build();
    var unusedLease = etcd.leases().keep(Duration.ofMinutes(10));
    var unusedWatch = etcd.kv().watch(KeyRange.prefix("orders/"), batch -> {});
    repeat(() -> etcd.kv().put("orders/17", "paid"));
    repeat(() -> etcd.kv().get("orders/17"));
  }

  private void repeat(Runnable call) {
    var unused = callers.scheduleWithFixedDelay(() -> attempt(call), 0, 40, TimeUnit.MILLISECONDS);
  }

  private static void attempt(Runnable call) {
    try {
      call.run();
    } catch (EtcdException e) {
      // a fault of the test, which the page shows
    }
  }

  @Override
  public void close() {
    callers.shutdownNow();
    etcd.close();
  }
}
