package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls with many keys, in two namespaces that are neighbours in the store. */
public final class Tenants implements SeededWorkload {
  static final String KEYS = DATA + "tenant-";

  private static final List<String> NAMES =
      "abcdefghijklmn".chars().mapToObj(Character::toString).toList();
  private static final List<KeyRange> RANGES =
      List.of(
          KeyRange.all(), KeyRange.from("h"), KeyRange.interval("c", "j"), KeyRange.prefix("e"));

  private final RunContext run;
  private final TenantRanges ranges;
  private final TenantBulks bulks;

  public Tenants(RunContext run) {
    this.run = run;
    this.ranges = new TenantRanges(run);
    this.bulks = new TenantBulks(run);
  }

  /** Returns a key of a namespace as the store has it. */
  public static KeyValue asStored(String prefix, KeyValue kv) {
    return new KeyValue(
        Bytes.utf8(prefix).append(kv.key()),
        kv.value(),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> step(application, next));
  }

  private void step(Application application, Runnable next) {
    var tenant =
        new TenantCall(
            application, KEYS + run.loop.oneOf(List.of("1/", "2/")), application.drawTimeout());
    switch (run.loop.random().nextInt(9)) {
      case 0 -> ranges.get(tenant, run.loop.oneOf(RANGES), next);
      case 1, 2 -> ranges.scan(tenant, run.loop.oneOf(RANGES), next);
      case 3 -> ranges.delete(tenant, run.loop.oneOf(RANGES), next);
      case 4 -> bulks.getAll(tenant, drawNames(), next);
      case 5 -> bulks.deleteAll(tenant, drawNames(), next);
      case 6 -> writeAgainstGuard(tenant, next);
      default -> bulks.putAll(tenant, drawNames(), next);
    }
  }

  /** Makes a write whose guard never holds. */
  private void writeAgainstGuard(TenantCall call, Runnable next) {
    AsyncKvClient kv = call.kv().guardedBy(Compare.version("missing").isGreaterThan(0));
    switch (run.loop.random().nextInt(4)) {
      case 0 -> expectFailure(call, () -> kv.put("a", "refused"), next);
      case 1 -> expectFailure(call, () -> kv.deleteAll(NAMES), next);
      default -> expectFailure(call, () -> kv.delete(run.loop.oneOf(RANGES)), next);
    }
  }

  private <T> void expectFailure(
      TenantCall call, Supplier<CompletableFuture<T>> write, Runnable next) {
    call.application()
        .call(
            "write against a guard",
            null,
            write,
            ending -> {
              run.check(!ending.isSuccess(), "a write has ignored its guard: %s", ending.result());
              next.run();
            });
  }

  private List<String> drawNames() {
    return run.loop.chance(0.3)
        ? NAMES
        : NAMES.stream().filter(name -> run.loop.chance(0.3)).toList();
  }
}
