package dev.rondo.etcd.seeds.run;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks that an old client is never worse than a new one. Once the faults have ended, both read,
 * write, watch and renew a lease. The old one may only refuse another cluster, and has to say so.
 */
public final class RecoveryCheck {
  /** The time that the old client has. */
  public static final Duration LIMIT = Duration.ofSeconds(15);

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final String KEY = "recovered";

  private final RunContext run;
  private final Application application;
  private final Trial old;
  private final Trial fresh;

  private RecoveryCheck(RunContext run, Application application) {
    this.run = run;
    this.application = application;
    this.old = new Trial(application.etcd);
    this.fresh = new Trial(application.newClient());
  }

  /** Checks all clients that are open, and closes those that refuse the cluster. */
  public static void run(RunContext run) {
    List<RecoveryCheck> checks =
        run.applications.stream()
            .filter(application -> !application.isClosed())
            .map(application -> new RecoveryCheck(run, application))
            .toList();
    run.loop.runUntil(() -> checks.stream().allMatch(RecoveryCheck::isDone), LIMIT);
    checks.forEach(RecoveryCheck::conclude);
  }

  private boolean isDone() {
    return old.missing.isEmpty() && fresh.missing.isEmpty();
  }

  private void conclude() {
    run.check(fresh.missing.isEmpty(), "a new client of %s cannot %s", application, fresh.missing);
    if (application.mustRefuseCluster()) {
      run.reach("refused cluster");
      run.cluster.advance(
          application.progress.usualTime()); // for the probe after the first response
      String reason = old.etcd.connection().outageReason().orElse("");
      run.check(
          reason.contains("allowNewCluster"),
          "%s does not refuse the new cluster: %s",
          application,
          old.etcd.connection());
      application.close();
    } else {
      run.check(
          old.missing.isEmpty(),
          "%s is worse than a new client, and cannot %s: %s",
          application,
          old.missing,
          old.etcd.connection());
    }
    fresh.etcd.close();
  }

  /** One client that tries each kind of call until it succeeds. */
  private final class Trial {
    final Etcd etcd;
    final Map<String, String> missing = new TreeMap<>(); // with the last failure

    Trial(Etcd etcd) {
      this.etcd = etcd;
      Duration timeout =
          run.loop.oneOf(
              List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofMinutes(1)));
      AsyncKvClient kv = etcd.kv().async().with(call -> call.timeout(timeout));
      AsyncLeaseClient leases = etcd.leases().async().with(call -> call.timeout(timeout));
      repeat("read", () -> kv.get(KEY));
      repeat("write", () -> kv.put(KEY, application.toString()));
      repeat("watch", () -> kv.watch(KeyRange.prefix(KEY), batch -> {}).thenAccept(Watch::close));
      repeat(
          "renew",
          () ->
              leases
                  .grant(Duration.ofSeconds(2))
                  .thenCompose(lease -> leases.keepAliveOnce(lease.id())));
    }

    private void repeat(String what, Supplier<CompletableFuture<?>> call) {
      missing.putIfAbsent(what, "no response");
      var unused =
          call.get()
              .whenComplete(
                  (result, failure) -> {
                    if (failure == null) {
                      missing.remove(what);
                    } else if (!application.isClosed()) {
                      missing.put(what, failure.toString());
                      application.process.after(PAUSE, () -> repeat(what, call));
                    }
                  });
    }
  }
}
