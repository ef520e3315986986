package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.kv.batch.BulkSource.Element;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the bulk operations {@code putAll}, {@code getAll} and {@code deleteAll}. It makes one
 * request for each input element, and sends the requests in batches, of which only a few are in
 * flight at a time. The input is consumed only as needed, so it may be of any size.
 *
 * <p>The algorithm is a single loop: send batches until the {@link BulkWindow} is full, and then
 * take the result of the oldest request. The loop calls the application's iterator, so it runs on
 * the caller's thread or on the application's executor.
 */
public final class BulkCall<E, R, T> {
  private record SentElement<R>(
      Bytes key, BatchedCall<R> call, long sentAt, boolean isLastOfBatch) {}

  private final String operation;
  private final Calls calls;
  private final Guards guards;
  private final BatchLimits limits;
  private final BulkJob<E, R, T> job;
  private final BulkProgress progress;
  private final BulkSource<E, R> source;
  private final Queue<SentElement<R>> sent = new ArrayDeque<>();
  private final Set<Bytes> keysInFlight = new HashSet<>();
  private final BulkWindow window = new BulkWindow();
  private BooleanSupplier isAbandoned = () -> Thread.currentThread().isInterrupted();
  private int batchesInFlight;
  private boolean isWrite;

  /** Creates a call. Nothing is sent until {@link #run} or {@link #start} is called. */
  public BulkCall(
      String operation,
      Calls calls,
      Guards guards,
      Iterable<? extends E> elements,
      BulkJob<E, R, T> job) {
    this.operation = operation;
    this.calls = calls;
    this.guards = guards;
    this.limits = BatchLimits.of(calls);
    this.progress = new BulkProgress(operation);
    this.source = new BulkSource<>(elements, job, progress);
    this.job = job;
  }

  /** Runs the call on this thread. */
  public T run() {
    return calls.observeBlocking(operation, this::run);
  }

  private T run(Calls steps) {
    WriteSender sender = sender(steps);
    Runnable onEnd = begin();
    try {
      while (fill(sender)) {
        takeOldest();
      }
      return result();
    } finally {
      cancelRest();
      onEnd.run();
    }
  }

  /** Runs the call on the application's executor. */
  public CompletableFuture<T> start() {
    return calls.observe(operation, this::start);
  }

  private CompletableFuture<T> start(Calls steps) {
    OperationFuture<T> future =
        new OperationFuture<>(operation, WriteOutcome.UNKNOWN, null, steps.completion());
    isAbandoned = future::isDone;
    Runnable onEnd = begin();
    calls.executor().execute(() -> resume(sender(steps), future, onEnd));
    return future;
  }

  private WriteSender sender(Calls steps) {
    return new WriteSender(steps.followUp(), guards); // its futures complete on I/O threads
  }

  private Runnable begin() {
    try {
      return calls.begin(operation);
    } catch (EtcdException closed) {
      progress.stop(closed);
      return () -> {};
    }
  }

  private void resume(WriteSender sender, OperationFuture<T> future, Runnable onEnd) {
    try {
      while (!future.isDone() && fill(sender)) {
        BatchedCall<R> oldest = sent.element().call();
        if (!oldest.isDone()) {
          var unused =
              future
                  .step(oldest)
                  .whenCompleteAsync(
                      (result, failure) -> resume(sender, future, onEnd), calls.executor());
          return;
        }
        takeOldest();
      }
      if (!future.isDone()) {
        future.end(result(), null);
      }
    } catch (RuntimeException | Error e) {
      future.end(null, e);
    }
    cancelRest();
    onEnd.run();
  }

  /** Sends batches while the window has room, and returns whether any request is in flight. */
  private boolean fill(WriteSender sender) {
    while (hasRoom() && !progress.isStopped()) {
      Element<R> first = peek();
      if (first == null || mustWait(first)) {
        break;
      }
      BatchKind kind = BatchKind.of(sender, first.request());
      isWrite = !kind.isRead();
      List<Element<R>> batch = takeBatch(sender, first, kind);
      if (isAbandoned.getAsBoolean()) {
        batch.forEach(element -> progress.neverSent(element.key()));
      } else {
        send(sender, kind, batch);
      }
    }
    return !sent.isEmpty();
  }

  private boolean hasRoom() {
    return sent.isEmpty() || batchesInFlight < window.batches(sent.element().call().request());
  }

  /**
   * Returns whether an earlier write to the same key is still in flight. The element must then
   * wait, because etcd may apply concurrent batches in any order, and the last write to a key must
   * win.
   */
  private boolean mustWait(Element<R> element) {
    return keysInFlight.contains(element.key());
  }

  private List<Element<R>> takeBatch(WriteSender sender, Element<R> first, BatchKind kind) {
    List<Element<R>> batch = new ArrayList<>();
    BatchCapacity space = new BatchCapacity(limits, kind);
    for (Element<R> element = first; element != null; element = peek()) {
      boolean isBatchable = element.request().isBatchable(sender);
      if (mustWait(element)
          || !(isBatchable || batch.isEmpty())
          || !space.take(element.request())) {
        break;
      }
      batch.add(element);
      source.take();
      if (!isBatchable || batch.size() == window.calls(element.request())) {
        break;
      }
    }
    return batch;
  }

  /**
   * Sends a batch. Its timeout starts here, so the time spent in the application's iterator does
   * not count.
   */
  private void send(WriteSender sender, BatchKind kind, List<Element<R>> batch) {
    List<BatchedCall<?>> members = new ArrayList<>(batch.size());
    long now = calls.scheduler().nanoTime();
    for (Element<R> element : batch) {
      BatchedCall<R> call = new BatchedCall<>(sender, element.request(), () -> {});
      members.add(call);
      sent.add(new SentElement<>(element.key(), call, now, members.size() == batch.size()));
      if (isWrite) {
        keysInFlight.add(element.key());
      }
    }
    batchesInFlight++;
    new Batch(kind, limits, members, () -> {}).start();
  }

  private void takeOldest() {
    SentElement<R> oldest = sent.remove();
    keysInFlight.remove(oldest.key());
    try {
      job.add(Blocking.await(oldest.call()));
      progress.done(oldest.key());
    } catch (EtcdException e) {
      progress.failed(oldest.key(), e);
    } catch (IllegalArgumentException e) { // an exactly-once put to a key under the slot prefix
      progress.invalid(oldest.key(), e);
    }
    if (oldest.isLastOfBatch()) {
      batchesInFlight--;
      window.batchEnded(calls.scheduler().nanoTime() - oldest.sentAt());
    }
  }

  /** Returns the element that is to be sent next; null if there is none. */
  private @Nullable Element<R> peek() {
    stopIfAbandoned();
    Element<R> next = source.peek();
    stopIfAbandoned(); // check again, because the iterator may have blocked
    return progress.isStopped() ? null : next;
  }

  private void stopIfAbandoned() {
    if (isAbandoned.getAsBoolean()) {
      progress.cancelled();
    }
  }

  private T result() {
    progress.check(isWrite, source.skipRest(), job::found);
    return job.result();
  }

  private void cancelRest() {
    sent.forEach(each -> each.call().cancel(false));
  }
}
