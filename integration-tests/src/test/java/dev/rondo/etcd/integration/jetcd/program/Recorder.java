package dev.rondo.etcd.integration.jetcd.program;

import static java.util.Objects.requireNonNull;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.LeaderResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Keeps what a listener is told, for a thread that waits for it. */
public final class Recorder<T> implements StreamObserver<T> {
  private final BlockingQueue<T> values = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

  @Override
  public void onNext(T value) {
    values.add(value);
  }

  @Override
  public void onError(Throwable failure) {
    ends.add("onError " + Scenarios.describe(failure));
  }

  @Override
  public void onCompleted() {
    ends.add("onCompleted");
  }

  public T next() {
    return take(values);
  }

  /** Waits for the next call of {@code onError} or {@code onCompleted}. */
  public String end() {
    return take(ends);
  }

  public boolean hasEnd() {
    return !ends.isEmpty();
  }

  private <E> E take(BlockingQueue<E> queue) {
    try {
      return requireNonNull(queue.poll(30, TimeUnit.SECONDS), () -> "nothing came, but " + ends);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Records the leaders of an election. */
  public static Recorder<LeaderResponse> observing(Election elections, ByteSequence name) {
    Recorder<LeaderResponse> seen = new Recorder<>();
    elections.observe(
        name,
        new Election.Listener() {
          @Override
          public void onNext(LeaderResponse leader) {
            seen.onNext(leader);
          }

          @Override
          public void onError(Throwable failure) {
            seen.onError(failure);
          }

          @Override
          public void onCompleted() {
            seen.onCompleted();
          }
        });
    return seen;
  }
}
