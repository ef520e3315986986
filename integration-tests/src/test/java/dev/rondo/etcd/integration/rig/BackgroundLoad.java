package dev.rondo.etcd.integration.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs readers and writers until they are stopped, and records the start and the end of each call.
 * Each writer has its own key, so the version of the key is the number of its writes that were
 * applied.
 */
public final class BackgroundLoad implements AutoCloseable {
  /** One call. Times are values of {@link System#nanoTime}. */
  public record LoadCall(
      boolean isRead,
      int caller,
      long start,
      long end,
      MemberId member,
      @Nullable EtcdException failure) {
    public boolean hasSucceeded() {
      return failure == null;
    }

    public Duration took() {
      return Duration.ofNanos(end - start);
    }
  }

  private final KvClient kv;
  private final String prefix;
  private final CallerMix mix;
  private final Bytes value;
  private final ConcurrentLinkedQueue<LoadCall> loadCalls = new ConcurrentLinkedQueue<>();
  private final Queue<CompletableFuture<?>> unawaited = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isStopping;

  private BackgroundLoad(KvClient kv, String prefix, CallerMix mix) {
    this.kv = kv;
    this.prefix = prefix;
    this.mix = mix;
    this.value = Bytes.utf8("x".repeat(mix.valueBytes()));
  }

  /**
   * Starts {@code readers} and {@code writers} on keys that begin with {@code prefix}. Nothing else
   * may write these keys.
   */
  public static BackgroundLoad start(KvClient kv, String prefix, int readers, int writers) {
    return start(kv, prefix, CallerMix.of(readers, writers));
  }

  static BackgroundLoad start(KvClient kv, String prefix, CallerMix mix) {
    BackgroundLoad load = new BackgroundLoad(kv, prefix, mix);
    IntStream.range(0, mix.readers()).forEach(reader -> load.begin(reader, true));
    IntStream.range(0, mix.writers()).forEach(writer -> load.begin(writer, false));
    return load;
  }

  private void begin(int caller, boolean isRead) {
    Runnable call =
        !isRead && mix.isAtFixedRate() ? () -> startWrite(caller) : () -> call(caller, isRead);
    Thread thread =
        new Thread(
            () -> {
              while (!isStopping) {
                call.run();
                LockSupport.parkNanos(mix.pace().toNanos());
              }
            },
            (isRead ? "reader-" : "writer-") + caller);
    threads.add(thread);
    thread.start();
  }

  private void call(int caller, boolean isRead) {
    long start = System.nanoTime();
    MemberId member = MemberId.NONE;
    EtcdException failure = null;
    try {
      member =
          isRead
              ? kv.get(KeyRange.key(prefix + "read")).header().memberId()
              : kv.put(key(caller), value).header().memberId();
    } catch (EtcdException e) {
      failure = e;
    }
    loadCalls.add(new LoadCall(isRead, caller, start, System.nanoTime(), member, failure));
  }

  private void startWrite(int writer) {
    long start = System.nanoTime();
    BiFunction<PutResult, Throwable, Boolean> record =
        (put, failure) -> {
          MemberId member = put == null ? MemberId.NONE : put.header().memberId();
          long end = System.nanoTime();
          return loadCalls.add(
              new LoadCall(false, writer, start, end, member, (EtcdException) failure));
        };
    unawaited.add(kv.async().put(key(writer), value).handle(record));
  }

  /**
   * Waits for as many more successes as the callers have in a second at their pace, but a thousand
   * at most, and then for {@link #awaitEachCaller}.
   */
  public void awaitProgress() {
    long inASecond = threads.size() * 1_000L / Math.max(1, mix.pace().toMillis());
    long wanted = successes() + Math.min(1_000, inASecond);
    await("more successes").until(() -> successes() >= wanted);
    awaitEachCaller();
  }

  /** Waits until each caller has had another success, and all calls from before that have ended. */
  public void awaitEachCaller() {
    long since = System.nanoTime();
    await("a success of each caller").until(() -> callersWithSuccess(since) == threads.size());
    List.copyOf(unawaited).forEach(CompletableFuture::join);
  }

  private long callersWithSuccess(long since) {
    return loadCalls.stream()
        .filter(call -> call.hasSucceeded() && call.start() >= since)
        .map(call -> List.of(call.isRead(), call.caller()))
        .distinct()
        .count();
  }

  private Bytes key(int writer) {
    return Bytes.utf8(prefix + "writer-" + writer);
  }

  /** Stops all callers and waits for the calls in flight. */
  public List<LoadCall> stop() {
    isStopping = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
    unawaited.forEach(CompletableFuture::join);
    return calls();
  }

  public List<LoadCall> calls() {
    return List.copyOf(loadCalls);
  }

  public long successes() {
    return loadCalls.stream().filter(LoadCall::hasSucceeded).count();
  }

  @Override
  public void close() {
    stop();
  }

  /**
   * Returns the longest time between {@code from} and {@code to} in which no read, or no write,
   * succeeded.
   */
  public static Duration longestGap(List<LoadCall> loadCalls, boolean isRead, long from, long to) {
    List<Long> ends =
        loadCalls.stream()
            .filter(loadCall -> loadCall.isRead() == isRead && loadCall.hasSucceeded())
            .map(LoadCall::end)
            .filter(end -> end >= from && end <= to)
            .sorted(Comparator.naturalOrder())
            .toList();
    long longest = 0;
    long last = from;
    for (long end : ends) {
      longest = Math.max(longest, end - last);
      last = end;
    }
    return Duration.ofNanos(Math.max(longest, to - last));
  }

  /**
   * Returns the longest time between {@code from} and {@code to} in which a single caller had no
   * successful call.
   */
  public static Duration longestGapOfAnyCaller(
      List<LoadCall> loadCalls, boolean isRead, long from, long to) {
    return loadCalls.stream()
        .filter(loadCall -> loadCall.isRead() == isRead)
        .collect(Collectors.groupingBy(LoadCall::caller))
        .values()
        .stream()
        .map(own -> longestGap(own, isRead, from, to))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Returns the time that the slowest call took. There must be a call. */
  public static Duration longest(List<LoadCall> loadCalls) {
    return loadCalls.stream().map(LoadCall::took).max(Duration::compareTo).orElseThrow();
  }

  /** Returns the time from {@code from} to the start of the last call, or zero without calls. */
  public static Duration lastStartAfter(long from, List<LoadCall> loadCalls) {
    return Duration.ofNanos(
        loadCalls.stream().mapToLong(call -> call.start() - from).max().orElse(0));
  }

  /** Returns the successful calls per second between {@code from} and {@code to}. */
  public static double rate(List<LoadCall> loadCalls, long from, long to) {
    long successes =
        loadCalls.stream()
            .filter(
                loadCall ->
                    loadCall.hasSucceeded() && loadCall.end() >= from && loadCall.end() < to)
            .count();
    return successes * 1e9 / (to - from);
  }

  public static List<LoadCall> failures(List<LoadCall> loadCalls, boolean isRead) {
    return loadCalls.stream()
        .filter(loadCall -> loadCall.isRead() == isRead && !loadCall.hasSucceeded())
        .toList();
  }

  /** Checks that each failed write has an unknown outcome, and returns the failed writes. */
  public static List<LoadCall> unknownWrites(List<LoadCall> loadCalls) {
    List<LoadCall> failed = failures(loadCalls, false);
    assertThat(failed)
        .allSatisfy(
            loadCall -> assertThat(loadCall.failure()).isInstanceOf(OutcomeUnknownException.class));
    return failed;
  }

  public static void assertNoReadFailed(List<LoadCall> loadCalls) {
    assertThat(failures(loadCalls, true)).extracting(LoadCall::failure).isEmpty();
  }

  /**
   * Checks that no write was lost or applied twice: the version of each key is at least the number
   * of acknowledged writes, and at most that number plus the writes of unknown outcome.
   */
  public void assertAppliedAtMostOnce(List<LoadCall> loadCalls) {
    for (int i = 0; i < mix.writers(); i++) {
      int writer = i;
      List<LoadCall> own =
          loadCalls.stream()
              .filter(loadCall -> !loadCall.isRead() && loadCall.caller() == writer)
              .toList();
      long acknowledged = own.stream().filter(LoadCall::hasSucceeded).count();
      long unknown =
          own.stream()
              .filter(
                  call ->
                      call.failure() != null && call.failure().outcome() == WriteOutcome.UNKNOWN)
              .count();
      Optional<KeyValue> key = kv.get(key(writer));
      long version = key.map(KeyValue::version).orElse(0L);

      assertThat(version).as("writer %d", writer).isBetween(acknowledged, acknowledged + unknown);
    }
  }

  /** Returns the time from {@code from} to the next successful read or write. */
  public static Duration firstSuccess(List<LoadCall> loadCalls, boolean isRead, long from) {
    return Duration.ofNanos(
        loadCalls.stream()
                .filter(
                    loadCall ->
                        loadCall.isRead() == isRead
                            && loadCall.hasSucceeded()
                            && loadCall.end() >= from)
                .mapToLong(LoadCall::end)
                .min()
                .orElseThrow()
            - from);
  }
}
