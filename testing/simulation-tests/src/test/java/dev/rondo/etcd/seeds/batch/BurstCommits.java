package dev.rondo.etcd.seeds.batch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.seeds.kv.Registers;
import dev.rondo.etcd.seeds.kv.WriteLedger;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks each revision that has writes of {@link Bursts}, whatever their callers are told. */
final class BurstCommits {
  /** A put, with the mod revision that its key must have. */
  private record IntendedPut(Burst burst, String key, Optional<Revision> expected) {}

  private final RunContext run;
  private final WriteLedger puts;
  private final DeleteLedger deletes;
  private final Map<String, IntendedPut> intended = new HashMap<>(); // by value

  BurstCommits(RunContext run, WriteLedger puts, DeleteLedger deletes) {
    this.run = run;
    this.puts = puts;
    this.deletes = deletes;
    run.history.onCommit(this::committed);
  }

  /** Begins a put, which has a condition if it expects a mod revision. */
  WriteLedger.Write begin(String value, Burst burst, String key, Optional<Revision> expected) {
    intended.put(value, new IntendedPut(burst, key, expected));
    WriteLedger.Write write = puts.begin(value);
    if (burst.isIdempotent()) {
      write.allowRepeats();
    }
    return write;
  }

  private void committed(Epoch.Entry entry) {
    List<Epoch.KeyChange> changes =
        entry.changes().stream().filter(change -> change.key().startsWith(Bursts.KEYS)).toList();
    run.check(
        changes.stream().map(Epoch.KeyChange::key).distinct().count() == changes.size(),
        "a key is written twice in %s",
        entry);
    int guardsBroken = 0;
    for (Epoch.KeyChange change : changes) {
      if (change.kv().isEmpty()) {
        deletes.applied(change.key(), entry);
        continue;
      }
      String value = change.kv().get().value().utf8();
      puts.applied(value, entry);
      IntendedPut put = intended.get(value);
      run.check(put != null && fits(put, change.key(), entry), "%s is not %s", change, put);
      guardsBroken += put != null && put.burst().guards().containsKey(change.key()) ? 1 : 0;
    }
    // In each order of two such writes, the guards of the second one fail.
    run.check(guardsBroken <= 1, "several writes change their common guards in %s", entry);
  }

  private boolean fits(IntendedPut put, String key, Epoch.Entry entry) {
    Epoch store = run.history.current();
    long before = entry.revision() - 1;
    return put.key().equals(key)
        && put.burst().guardsHold(store, before)
        && put.expected().stream().allMatch(Registers.modRevision(store.get(key, before))::equals);
  }
}
