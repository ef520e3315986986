package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;

/** Watches. */
final class WatchScenarios extends Scenarios {

  private static List<String> events(WatchResponse response) {
    return response.getEvents().stream()
        .map(
            event ->
                event.getEventType()
                    + " "
                    + text(event.getKeyValue())
                    + " after "
                    + text(event.getPrevKV()))
        .toList();
  }

  public void changes() {
    Recorder<WatchResponse> all = watch(client, "", WatchOption.builder().withPrevKV(true));
    Recorder<WatchResponse> deletions = watch(client, "", WatchOption.builder().withNoPut(true));
    Recorder<WatchResponse> puts =
        watch(client, "", WatchOption.builder().withNoDelete(true).withRequireLeader(true));
    watch(client, "", WatchOption.builder().withNoDelete(true).withNoPut(true));

    long revision = put("key", "1");
    WatchResponse first = all.next();
    note(
        "put",
        events(first),
        isWhole(first),
        first.getHeader().getRevision() - revision,
        first.isProgressNotify());
    await(
        kv.txn()
            .Then(
                Op.delete(bytes("key"), DeleteOption.DEFAULT),
                Op.put(bytes("new"), bytes("2"), PutOption.DEFAULT))
            .commit());
    note("transaction", events(all.next()));
    note("without deletions", events(puts.next()), events(puts.next()));
    KeyValue deleted = deletions.next().getEvents().get(0).getKeyValue();
    note("without puts", text(deleted), deleted.getVersion(), deleted.getModRevision() - revision);
  }

  public void allKeys() {
    try (Client root = builder().build()) {
      Recorder<WatchResponse> all = watch(root, "", WatchOption.builder());
      put("key", "1");
      note("empty prefix", events(all.next()));
    }
  }

  public void history() {
    long first = put("key", "1");
    long last = put("key", "2");
    note("past", events(watch(client, "", WatchOption.builder().withRevision(first)).next()));
    await(kv.compact(last));
    Recorder<Throwable> failures = new Recorder<>();
    Watch.Watcher watcher =
        client
            .getWatchClient()
            .watch(
                bytes("key"),
                WatchOption.builder().withRevision(first).build(),
                response -> {},
                failures::onNext,
                failures::onCompleted);
    CompactedException compacted = (CompactedException) failures.next();
    note("compacted", describe(compacted), compacted.getCompactedRevision() - last);
    note("then", failures.end(), watcher.isClosed());
  }

  public void closedWatcher() {
    Recorder<WatchResponse> seen = new Recorder<>();
    Watch.Watcher watcher =
        client.getWatchClient().watch(bytes("key"), seen::onNext, seen::onCompleted);
    watcher.close();
    watcher.close();
    note("told once", watcher.isClosed(), seen.hasEnd(), seen.end(), seen.hasEnd());
  }

  public void emptyRange() {
    Recorder<WatchResponse> seen = new Recorder<>();
    client
        .getWatchClient()
        .watch(
            bytes("z"),
            WatchOption.builder().withRange(bytes("a")).build(),
            seen::onNext,
            seen::onError);
    note("end", seen.end());
  }
}
