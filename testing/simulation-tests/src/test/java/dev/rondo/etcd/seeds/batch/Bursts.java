package dev.rondo.etcd.seeds.batch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.seeds.kv.Registers;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many calls of one application at nearly the same time, so that it sends them in batches. Some
 * bursts have guards, use a key twice, or have a call that etcd refuses.
 */
public final class Bursts implements SeededWorkload {
  static final String KEYS = DATA + "burst/";
  private static final int KEY_COUNT = 24;
  private static final int RUSH_GETS = 400;

  private interface CallKind {
    void make(Burst burst, String key, Runnable next);
  }

  private final RunContext run;
  private final EventLoop loop;
  private final BurstCalls calls;
  private final List<CallKind> kinds;
  private final List<CallKind> rejected;

  public Bursts(RunContext run) {
    this.run = run;
    this.loop = run.loop;
    this.calls = new BurstCalls(run);
    this.kinds = List.of(calls::get, calls::put, calls::delete, calls::putIf, calls::deleteIf);
    this.rejected = List.of(calls::putWithMissingLease, calls::getAtFutureRevision);
    BatchCensus census = new BatchCensus(run);
    run.cluster.members().forEach(member -> member.load().onRequest(census::count));
  }

  @Override
  public void start(Application application) {
    application.repeat(
        next -> {
          Runnable burst = () -> burst(application, () -> rest(application, next));
          if (!run.isBatching() && loop.chance(0.25)) {
            rush(application, burst);
          } else {
            burst.run();
          }
        });
  }

  /** Makes many gets, and slows them down as a queue would, so that the client batches them. */
  private void rush(Application application, Runnable next) {
    delayGets(Duration.ofMillis(6));
    if (loop.chance(0.2) && !run.hasOneFault()) {
      run.after(loop.millis(50, 150), () -> cutAll(application));
    }
    Burst burst = new Burst(application, application.drawTimeout(), false, Map.of());
    AtomicInteger left = new AtomicInteger(RUSH_GETS);
    Runnable ended =
        afterAll(
            KEY_COUNT,
            () -> {
              delayGets(Duration.ZERO);
              next.run();
            });
    for (int i = 0; i < KEY_COUNT; i++) {
      keepReading(burst, key(i), left, ended);
    }
  }

  private void delayGets(Duration time) {
    for (var member : run.cluster.members()) {
      member.load().setWork(key -> key.startsWith(KEYS) ? time : Duration.ZERO);
    }
  }

  private void keepReading(Burst burst, String key, AtomicInteger left, Runnable next) {
    if (left.getAndDecrement() > 0 && run.isWorking() && !burst.application().isClosed()) {
      CallKind kind = loop.chance(0.002) ? calls::getAtFutureRevision : calls::get;
      kind.make(burst, key, () -> keepReading(burst, key, left, next));
    } else {
      next.run();
    }
  }

  /** Returns an action that runs {@code next} when it has itself been run this many times. */
  private static Runnable afterAll(int times, Runnable next) {
    AtomicInteger open = new AtomicInteger(times);
    return () -> {
      if (open.decrementAndGet() == 0) {
        next.run();
      }
    };
  }

  /** Keeps the number of calls in a run small. */
  private void rest(Application application, Runnable next) {
    application.process.after(loop.millis(100, 1_000), next);
  }

  private void burst(Application application, Runnable next) {
    int first = loop.random().nextInt(KEY_COUNT);
    int size = 4 + loop.random().nextInt(12);
    boolean isIdempotent = !application.isExactlyOnce() && loop.chance(0.2);
    Map<String, Revision> guards = drawGuards(first + size - 2);
    Burst burst = new Burst(application, application.drawTimeout(), isIdempotent, guards);
    List<CallKind> mix = isIdempotent ? List.of(calls::put) : drawKinds();
    if (loop.chance(0.07) && !run.hasOneFault()) { // few of the other faults hit a batch in flight
      run.after(loop.millis(2, 12), () -> cutAll(application));
    }
    double spread = loop.oneOf(List.of(0.01, 1.0, 30.0));
    Runnable ended = afterAll(size, next);
    for (int i = 0; i < size; i++) {
      String key = key(first + (loop.chance(0.05) ? loop.random().nextInt(size) : i));
      CallKind kind = loop.chance(0.03) ? loop.oneOf(rejected) : loop.oneOf(mix);
      Duration delay = loop.millis(0.001, spread);
      application.process.after(delay, () -> make(kind, burst, key, ended));
    }
  }

  private void cutAll(Application application) {
    run.cluster.members().forEach(member -> run.injector.cut(application.process, member));
  }

  private List<CallKind> drawKinds() {
    CallKind kind = loop.oneOf(kinds);
    return loop.chance(0.3) ? List.of(kind, loop.oneOf(kinds)) : List.of(kind);
  }

  private static void make(CallKind kind, Burst burst, String key, Runnable next) {
    if (burst.application().isClosed()) {
      next.run();
    } else {
      kind.make(burst, key, next);
    }
  }

  /** Mostly returns none, or else guards on two keys, which the burst itself may write. */
  private Map<String, Revision> drawGuards(int written) {
    Map<String, Revision> guards = new TreeMap<>();
    if (loop.chance(0.25)) {
      int first = loop.chance(0.3) ? written : written + 2;
      for (String key : List.of(key(first), key(first + 1))) {
        guards.put(key, Registers.modRevision(run.history.current().get(key)));
      }
    }
    return guards;
  }

  private static String key(int number) {
    return KEYS + number % KEY_COUNT;
  }
}
