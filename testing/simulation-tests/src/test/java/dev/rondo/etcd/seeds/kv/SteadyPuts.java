package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.progress.ClientLoad;
import dev.rondo.etcd.seeds.progress.Promise;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;

/**
 * Puts at a fixed rate, which goes on while earlier ones wait. Either watches and caches see the
 * values, or the writer reads them at the same rate.
 */
public final class SteadyPuts implements SeededWorkload {
  public static final String KEY = "steady";

  private static final double MAX_BYTES_PER_SECOND = 5e6;

  private final RunContext run;
  private final boolean isWatched;
  private final boolean beginsLate; // so that the fault comes before the client knows its line
  private final Bytes key;
  private long keptSince; // for a silent leader that is still connected

  public SteadyPuts(RunContext run) {
    this.run = run;
    this.isWatched = run.loop.chance(run.silencesBusyLeader() ? 0.15 : 0.5) && !run.cutsResponse();
    this.beginsLate =
        run.silencesBusyLeader()
            && (run.loop.chance(0.2) || run.surprisesWriter())
            && !run.cutsResponse();
    this.key = Bytes.utf8(isWatched ? DATA + KEY : KEY);
  }

  @Override
  public void start(Application application) {
    ClientLoad load = application.load;
    if (load.valueBytes() > 0) {
      double share = isWatched ? 0.05 : 0.6; // of the bandwidth, which all watches need too
      double shortest =
          Math.max(
              20,
              1e3
                  * load.valueBytes()
                  / Math.min(share * load.bytesPerSecond(), MAX_BYTES_PER_SECOND));
      Duration interval = run.loop.millis(shortest, 1.5 * shortest);
      Bytes value = Bytes.utf8("x".repeat(load.valueBytes()));
      application.process.after(Duration.ZERO, () -> put(application, value, interval));
      if (run.silencesBusyLeader() && run.setup.members() > 1) {
        String leader = run.cluster.leader().endpoint();
        run.everyTick(() -> checkDisconnect(application, leader));
      }
    }
  }

  private void checkDisconnect(Application application, String silent) {
    boolean isKept =
        run.isWorking()
            && run.faults.hasAny(FaultEffect.SILENT)
            && application.etcd.connection().endpoints().stream()
                .anyMatch(
                    status ->
                        status.endpoint().toString().equals(silent)
                            && status.state() == EndpointStatus.State.CONNECTED
                            && !RoutingRules.isHealthy(status.verdict()));
    if (isKept) {
      application.progress.check(Promise.DISCONNECT, keptSince);
    } else {
      keptSince = run.loop.now();
    }
  }

  private void put(Application application, Bytes value, Duration interval) {
    if (!run.isWorking() || application.isClosed()) {
      return;
    }
    boolean waits = beginsLate && !run.faults.hasAny(FaultEffect.SILENT);
    application.process.after(
        waits ? Duration.ofMillis(20) : interval, () -> put(application, value, interval));
    if (waits) {
      return;
    }
    Duration timeout = application.drawTimeout();
    AsyncKvClient kv = application.kv(timeout);
    if (!isWatched) {
      application.call(
          "steady get",
          timeout,
          () -> kv.get(key),
          ending -> application.checkRead(ending, timeout));
    }
    application.call(
        "steady put",
        timeout,
        () -> kv.put(key, value),
        ending -> {
          application.checkWrite(ending, timeout);
          if (ending.isSuccess()) {
            application.progress.valueArrived(ending.value().header().memberId());
          }
        });
  }
}
