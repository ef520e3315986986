package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.AsyncTypedKv;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Writes, lists and watches of a typed view, both blocking and asynchronous. They show the values
 * of the store, and a watch has all changes from its start revision on.
 */
public final class TypedViews implements SeededWorkload {
  private static final String KEYS = DATA + "typed/";

  private final RunContext run;
  private final WriteLedger ledger;
  private final Map<TypedHistory, Watch> watches = new LinkedHashMap<>();
  private boolean isBlocked; // calls that block at once would hold each other up

  public TypedViews(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    run.history.onCommit(
        entry ->
            changes(entry)
                .flatMap(change -> change.value().stream())
                .forEach(value -> ledger.applied("typed " + value, entry)));
  }

  private static Stream<TypedChange<Long>> changes(Epoch.Entry entry) {
    return entry.changes().stream()
        .filter(change -> change.key().startsWith(KEYS))
        .map(
            change ->
                new TypedChange<>(
                    change.key().substring(KEYS.length()),
                    change.kv().map(kv -> kv.value(Codec.int64())),
                    Revision.of(entry.revision())));
  }

  /** Returns what a view of numbers with this prefix has at a revision. */
  public static Map<String, Long> values(Epoch epoch, String prefix, long revision) {
    Map<String, Long> values = new TreeMap<>();
    for (KeyValue kv : epoch.range(prefix, revision)) {
      values.put(kv.key().utf8().substring(prefix.length()), kv.value(Codec.int64()));
    }
    return values;
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> step(application, "k" + run.loop.random().nextInt(3), next));
    application.repeat(next -> watch(application, next));
  }

  private void step(Application application, String key, Runnable next) {
    switch (run.loop.random().nextInt(4)) {
      case 0 -> list(application, next);
      case 1 -> delete(application, key, next);
      default -> compareAndSet(application, key, next);
    }
  }

  /** Makes a call in one of its two forms. */
  private <T> void call(
      Application application,
      String what,
      Function<TypedKv<Long>, T> blocking,
      Function<AsyncTypedKv<Long>, CompletableFuture<T>> async,
      Consumer<Ending<T>> then) {
    Duration timeout = application.drawTimeout();
    TypedKv<Long> view = view(application, timeout);
    if (drawsBlocking()) {
      run.loop.note(application, "blocks for typed", what, timeout);
      then.accept(block(() -> blocking.apply(view)));
    } else {
      application.call("typed " + what, timeout, () -> async.apply(view.async()), then);
    }
  }

  private static TypedKv<Long> view(Application application, Duration timeout) {
    return application
        .etcd
        .kv()
        .with(call -> call.timeout(timeout).idempotent(false))
        .typed(KEYS, Codec.int64());
  }

  private boolean drawsBlocking() {
    return !isBlocked && run.loop.chance(0.3);
  }

  private <T> Ending<T> block(Supplier<T> call) {
    run.reach("blocking typed call");
    long start = run.loop.now();
    isBlocked = true;
    try {
      return new Ending<>(start, call.get(), null);
    } catch (EtcdException e) {
      run.loop.note("the blocking call fails:", e.code(), e.outcome(), e.getMessage());
      return new Ending<>(start, null, e);
    } finally {
      isBlocked = false;
    }
  }

  private void list(Application application, Runnable next) {
    call(
        application,
        "list",
        TypedKv::list,
        AsyncTypedKv::list,
        ending -> {
          checkResult(
              ending, (epoch, revision) -> values(epoch, KEYS, revision).equals(ending.value()));
          next.run();
        });
  }

  private void delete(Application application, String key, Runnable next) {
    call(
        application,
        "delete " + key,
        view -> view.delete(key),
        view -> view.delete(key),
        ending -> {
          checkResult(
              ending,
              (epoch, revision) ->
                  epoch.get(KEYS + key, revision).isEmpty()
                      && (!ending.value() || epoch.get(KEYS + key, revision - 1).isPresent()));
          next.run();
        });
  }

  private void compareAndSet(Application application, String key, Runnable next) {
    long value = ledger.nextNumber();
    WriteLedger.Write write = ledger.begin("typed " + value);
    Revision expected = Registers.modRevision(run.history.current().get(KEYS + key));
    BiPredicate<Epoch, Long> holds =
        (epoch, revision) ->
            Registers.modRevision(epoch.get(KEYS + key, revision)).equals(expected);
    call(
        application,
        "put " + key + "=" + value + " if at " + expected,
        view -> view.compareAndSet(key, expected, value),
        view -> view.compareAndSet(key, expected, value),
        ending -> {
          if (write.hasResult(ending) && ending.value().succeeded()) {
            write.confirmed(
                ending,
                (epoch, revision) ->
                    revision == ending.value().revision().value()
                        && holds.test(epoch, revision - 1));
          } else if (ending.isSuccess()) {
            write.denied();
            checkResult(ending, holds.negate());
          }
          next.run();
        });
  }

  /** Checks that the result, if there is one, fits a revision of the store during the call. */
  private void checkResult(Ending<?> ending, BiPredicate<Epoch, Long> fits) {
    boolean isTrue =
        !ending.isSuccess()
            || run.history.since(ending.start()).stream()
                .anyMatch(
                    epoch ->
                        LongStream.rangeClosed(
                                epoch.revisionBefore(ending.start()), epoch.revision())
                            .anyMatch(revision -> fits.test(epoch, revision)));
    run.check(isTrue, "the typed result %s was never true during the call", ending.result());
  }

  /** Unlike other calls, this one may fail because of a restore. */
  private void watch(Application application, Runnable next) {
    Revision start =
        Revision.of(Math.max(1, run.history.current().revision() - run.loop.random().nextInt(20)));
    TypedHistory seen = new TypedHistory(application, start);
    TypedKv<Long> view = view(application, application.drawTimeout());
    run.loop.note(seen, "starts");
    if (drawsBlocking()) {
      follow(seen, block(() -> view.watch(start, seen)), next);
    } else {
      var unused =
          view.async()
              .watch(start, seen)
              .whenComplete(
                  (watch, failure) -> follow(seen, new Ending<>(seen.since, watch, failure), next));
    }
  }

  private void follow(TypedHistory seen, Ending<Watch> created, Runnable next) {
    if (created.isSuccess()) {
      watches.put(seen, created.value());
    } else if (created.failure() instanceof WatchEndedException ended) {
      seen.onEnd(ended);
    }
    seen.application.process.after(
        run.loop.millis(500, 5_000),
        () -> {
          if (run.isWorking() && watches.remove(seen) != null) {
            created.value().close();
          }
          next.run();
        });
  }

  /** Checks what one watch delivers. */
  private final class TypedHistory implements TypedListener<Long> {
    private final Application application;
    private final Revision start;
    private final long since = run.loop.now();
    private final List<TypedChange<Long>> seen = new ArrayList<>();
    private boolean hasEnded;

    TypedHistory(Application application, Revision start) {
      this.application = application;
      this.start = start;
    }

    private Stream<TypedChange<Long>> expected(Epoch epoch) {
      return epoch.between(start.value() - 1, Long.MAX_VALUE).stream().flatMap(TypedViews::changes);
    }

    @Override
    public void onChange(TypedChange<Long> change) {
      run.reach("typed change");
      seen.add(change);
      boolean isTrue =
          run.history.since(since).stream()
              .anyMatch(epoch -> expected(epoch).limit(seen.size()).toList().equals(seen));
      run.check(isTrue, "%s has a gap or a repeat: %s", this, seen);
    }

    @Override
    public void onEnd(EtcdException reason) {
      WatchEnd end = ((WatchEndedException) reason).end();
      boolean isExplained =
          application.isClosed()
              || (end instanceof WatchEnd.Compacted && run.faults.hasAny(FaultEffect.COMPACTED))
              || (end instanceof WatchEnd.StoreReplaced && run.history.wasRestoredSince(0));
      run.check(isExplained, "%s has ended: %s", this, end);
      hasEnded = true;
    }

    boolean isOutdated() {
      return !hasEnded && !expected(run.history.current()).toList().equals(seen);
    }

    @Override
    public String toString() {
      return "a typed watch of " + application + " from " + start;
    }
  }

  @Override
  public List<?> outdated() {
    return watches.keySet().stream().filter(TypedHistory::isOutdated).toList();
  }

  @Override
  public void close() {
    watches.values().forEach(Watch::close);
  }
}
