package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RecoveryCheck;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a quiet watch survives a compaction to the head, after which its member sends GOAWAY.
 * It runs once the faults have ended, since any of them may keep the member from answering.
 */
public final class QuietWatchCheck {
  private static final String KEY = "quiet";

  private QuietWatchCheck() {}

  /** Checks one client, unless etcd is too old for progress requests or a proxy hides GOAWAY. */
  public static void run(RunContext run) {
    List<Application> open = run.applications.stream().filter(each -> !each.isClosed()).toList();
    boolean hasProxy = run.front() == Addressing.REQUESTS || run.clients.hasSidecar();
    if (!open.isEmpty() && !hasProxy && !run.setup.version().startsWith("3.4.")) {
      check(run, run.loop.oneOf(open));
    }
  }

  private static void check(RunContext run, Application application) {
    run.reach("planned move");
    KvClient kv =
        application.etcd.kv().with(call -> call.timeout(RecoveryCheck.LIMIT).idempotent(true));
    try (Watch watch = kv.watch(KeyRange.key(KEY), batch -> {})) {
      kv.put("elsewhere", "first");
      run.injector.compact(kv.put("elsewhere", "second").header().revision().value());
      run.cluster.advance(run.loop.millis(100, 1_000));
      run.cluster.members().forEach(member -> run.injector.goAway(application.process, member));
      run.cluster.advance(Duration.ofSeconds(1));

      Revision change = kv.put(KEY, "changed").header().revision();
      run.cluster.runUntil(
          "the quiet watch has its change or ends",
          () -> watch.end().isPresent() || watch.revision().compareTo(change) >= 0);
      // The new connections can reveal an earlier restore, by the members' Raft indexes.
      boolean isRestored = run.history.wasRestoredSince(0);
      run.check(
          watch
              .end()
              .filter(end -> !(isRestored && end instanceof WatchEnd.StoreReplaced))
              .isEmpty(),
          "a planned move has ended a watch of %s: %s",
          application,
          watch.end());
    }
  }
}
