package dev.rondo.etcd.seeds.batch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Does for deletes what {@link WriteLedger} does for puts. A deletion has no value that names its
 * call, so each needs a call of its own: one that has counted it, or one whose outcome is unknown.
 */
final class DeleteLedger {
  /** One call that deletes a key. */
  final class LedgerDelete {
    private final String key;
    private final long start = run.loop.now();
    private boolean isSettled;
    private Epoch.@Nullable Entry effect;

    private LedgerDelete(String key) {
      this.key = key;
    }

    /** The caller was told that it has deleted nothing. */
    void denied() {
      isSettled = true;
      check(key);
    }

    /** The caller was told a count. The store must have allowed the delete before its revision. */
    void answered(long count, Revision revision, BiPredicate<Epoch, Long> allows) {
      if (count > 0) {
        effect =
            effects.getOrDefault(key, List.of()).stream()
                .filter(entry -> entry.revision() == revision.value() && entry.time() >= start)
                .filter(entry -> !isCounted(key, entry) && wasAllowed(entry, allows))
                .reduce((first, last) -> last)
                .orElse(null);
        run.check(effect != null, "a delete of %s has no effect of its own at %s", key, revision);
      }
      isSettled = true;
      check(key);
    }

    private boolean wasAllowed(Epoch.Entry entry, BiPredicate<Epoch, Long> allows) {
      return run.history.since(start).stream()
          .anyMatch(epoch -> epoch.has(entry) && allows.test(epoch, entry.revision() - 1));
    }

    /** After a restore, a late copy may take effect unless the first effect has lasted. */
    private boolean isOpen() {
      boolean hasLasted = effect != null && run.history.current().has(effect);
      return !isSettled || (run.history.wasRestoredSince(start) && !hasLasted);
    }
  }

  private final RunContext run;
  private final Map<String, List<LedgerDelete>> calls = new HashMap<>(); // by key, the oldest first
  private final Map<String, List<Epoch.Entry>> effects = new HashMap<>(); // likewise

  DeleteLedger(RunContext run) {
    this.run = run;
  }

  LedgerDelete begin(String key) {
    LedgerDelete deletion = new LedgerDelete(key);
    calls.computeIfAbsent(key, any -> new ArrayList<>()).add(deletion);
    return deletion;
  }

  /** Records that a revision has deleted a key. */
  void applied(String key, Epoch.Entry entry) {
    effects.computeIfAbsent(key, any -> new ArrayList<>()).add(entry);
    check(key);
  }

  private boolean isCounted(String key, Epoch.Entry entry) {
    return calls.getOrDefault(key, List.of()).stream().anyMatch(call -> entry.equals(call.effect));
  }

  private void check(String key) {
    var open = calls.getOrDefault(key, List.of()).stream().filter(LedgerDelete::isOpen).iterator();
    for (Epoch.Entry entry : effects.getOrDefault(key, List.of())) {
      if (run.history.current().has(entry) && !isCounted(key, entry)) {
        run.check(
            open.hasNext() && open.next().start <= entry.time(),
            "no call is left that can have deleted %s in %s",
            key,
            entry);
      }
    }
  }
}
