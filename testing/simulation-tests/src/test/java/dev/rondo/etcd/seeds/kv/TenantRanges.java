package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.seeds.progress.Promise;
import dev.rondo.etcd.seeds.run.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gets, scans and deletes of ranges. Each covers exactly its keys of the namespace, at one
 * revision.
 */
final class TenantRanges {
  private final RunContext run;

  TenantRanges(RunContext run) {
    this.run = run;
  }

  void get(TenantCall call, KeyRange range, Runnable next) {
    call.application()
        .call(
            "get " + range + " in " + call.prefix(),
            call.timeout(),
            () -> call.kv().get(range),
            ending -> {
              call.application().checkRead(ending, call.timeout());
              if (ending.isSuccess()) {
                check(
                    call,
                    range,
                    ending.start(),
                    ending.value().header().revision().value(),
                    ending.value().kvs());
              }
              next.run();
            });
  }

  void delete(TenantCall call, KeyRange range, Runnable next) {
    call.application()
        .call(
            "delete " + range + " in " + call.prefix(),
            call.timeout(),
            () -> call.kv().delete(range, delete -> delete.prevKv()),
            ending -> {
              call.application().checkWrite(ending, call.timeout());
              if (ending.isSuccess()) {
                DeleteResult result = ending.value();
                long revision = result.header().revision().value();
                check(call, range, ending.start(), revision, List.of());
                run.check(
                    result.deleted() == result.previous().size(), "wrong count in %s", result);
                if (result.deleted() > 0) {
                  run.reach("range delete");
                  check(call, range, ending.start(), revision - 1, result.previous());
                }
              }
              next.run();
            });
  }

  void scan(TenantCall call, KeyRange range, Runnable next) {
    int pageSize = run.loop.random().nextInt(2, 6);
    new SlowScan(call, range, next)
        .read(() -> call.kv().scan(range, scan -> scan.pageSize(pageSize)));
  }

  /** A scan whose caller takes its time between the pages, while others write. */
  private final class SlowScan {
    private final TenantCall call;
    private final KeyRange range;
    private final Runnable next;
    private final long start = run.loop.now();
    private final List<ScanPage> pages = new ArrayList<>();

    SlowScan(TenantCall call, KeyRange range, Runnable next) {
      this.call = call;
      this.range = range;
      this.next = next;
    }

    void read(Supplier<CompletableFuture<ScanPage>> page) {
      call.application()
          .call(
              "scan " + range + " in " + call.prefix(),
              call.timeout(),
              page,
              ending -> {
                call.application().progress.check(Promise.READ, ending.start());
                if (ending.isSuccess()) {
                  add(ending.value());
                } else {
                  next.run();
                }
              });
    }

    private void add(ScanPage page) {
      pages.add(page);
      if (page.isLast()) {
        if (!run.history.wasRestoredSince(start)) { // or its pages may be of both stores
          check(
              call,
              range,
              start,
              pages.get(0).revision().value(),
              pages.stream().flatMap(each -> each.kvs().stream()).toList());
        }
        next.run();
      } else {
        run.reach("scan of several pages");
        call.application().process.after(run.loop.millis(10, 1_000), () -> read(page::next));
      }
    }
  }

  private void check(
      TenantCall call, KeyRange range, long start, long revision, List<KeyValue> found) {
    boolean isTrue =
        run.history.since(start).stream()
            .anyMatch(
                epoch ->
                    revision >= epoch.revisionBefore(start)
                        && revision <= epoch.revision()
                        && call.stored(epoch, range, revision).equals(call.asStored(found)));
    run.check(
        isTrue,
        "%s in %s was not %s at revision %s during the call",
        range,
        call.prefix(),
        found,
        revision);
  }
}
