package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.fault.LoggedFault;
import dev.rondo.etcd.seeds.progress.Promise;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one watch from "now" delivers all changes after its creation, in the manual's time,
 * and does not claim to be fresher than it is.
 */
final class TimedWatch implements WatchListener {
  private static final long OVERTAKING = TimeUnit.MILLISECONDS.toNanos(10);

  /** A member that has hung catches up at the next Raft heartbeat. */
  private static final Duration CATCHING_UP = Duration.ofMillis(100);

  private final RunContext run;
  private final Application application;
  private final WatchedHistory seen;
  private final Runnable onEnd;
  private final long start;
  private final List<WatchBatch> early = new ArrayList<>(); // that have overtaken the caller
  private long createdAt;
  private @Nullable Watch watch; // null until it is created
  private boolean hasEnded;

  TimedWatch(RunContext run, Application application, String namespace, Runnable onEnd) {
    this.run = run;
    this.application = application;
    this.seen = new WatchedHistory(run, application.toString(), namespace);
    this.onEnd = onEnd;
    this.start = run.loop.now();
  }

  void created(Watch created) {
    watch = created;
    createdAt = run.loop.now();
    seen.startWithoutContents(created.header().revision().value());
    early.forEach(this::onBatch);
  }

  @Override
  public void onBatch(WatchBatch batch) {
    if (watch == null) {
      early.add(batch);
    } else {
      seen.onBatch(batch);
    }
  }

  /** After a restore, the watch has to end instead. */
  void checkProgress() {
    if (!hasEnded && !application.isClosed() && !run.history.wasRestoredSince(start)) {
      seen.firstMissing().ifPresent(entry -> checkWait(Math.max(entry.time(), createdAt)));
    }
  }

  private void checkWait(long since) {
    application.progress.check(Promise.EVENT, since);
    Duration staleness = Objects.requireNonNull(watch).staleness();
    StalenessCheck.check(run, application, staleness, since);
    long currentAt = run.loop.now() - staleness.toNanos();
    run.check(
        currentAt <= since
            || fellSilentJustAfter(currentAt)
            || StalenessCheck.hangsBehindUnseenBalancer(run, application),
        "%s lacks a change of %s ns, but says that it was current at %s ns",
        this,
        since,
        currentAt);
  }

  /** A confirmation may overtake the events that it covers, which the network may then hold up. */
  private boolean fellSilentJustAfter(long asked) {
    return silences()
        .anyMatch(
            silence ->
                silence.start() >= asked
                    && silence.start() - asked
                        < OVERTAKING
                            + application.progress.distance().toNanos()
                            + heldUp(asked, silence.start()));
  }

  /** Returns for how long a fault may have kept a member from confirming between two times. */
  private long heldUp(long from, long to) {
    return run.faults
        .since(from, application.process)
        .filter(fault -> fault.start() < to)
        .map(
            fault ->
                switch (fault.effect()) {
                  case SILENT -> fault.overlap(from, to);
                  case HUNG -> fault.overlap(from, to).plus(CATCHING_UP);
                  default -> fault.delay();
                })
        .mapToLong(Duration::toNanos)
        .max()
        .orElse(0);
  }

  private Stream<LoggedFault> silences() {
    return run.faults
        .since(run.loop.now(), application.process)
        .filter(fault -> fault.effect() == FaultEffect.SILENT);
  }

  @Override
  public void onEnd(WatchEnd end) {
    boolean isExplained =
        application.isClosed()
            || (end instanceof WatchEnd.Compacted && run.faults.hasAny(FaultEffect.COMPACTED))
            || (end instanceof WatchEnd.StoreReplaced && run.history.wasRestoredSince(0));
    run.check(isExplained, "%s has ended: %s", this, end);
    hasEnded = true;
    onEnd.run();
  }

  @Override
  public void onError(Throwable thrown) {
    run.loop.fail(thrown);
  }

  boolean isOutdated() {
    return !hasEnded && !seen.isUpToDate();
  }

  void close() {
    Objects.requireNonNull(watch).close();
  }

  @Override
  public String toString() {
    return "a plain watch of " + application;
  }
}
