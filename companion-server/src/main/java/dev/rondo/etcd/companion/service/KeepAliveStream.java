package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * One stream of lease renewals. Renewals run concurrently, and responses are sent in the order of
 * the requests.
 *
 * <p>A failure ends the stream, after the responses to earlier requests. If the client does not
 * read its responses, the stream stops reading requests until it does.
 */
public final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  private static final int IN_FLIGHT = 4096;

  private final LongFunction<CompletableFuture<LeaseKeepAliveResponse>> renew;
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;
  private final Queue<CompletableFuture<LeaseKeepAliveResponse>> renewals =
      new ConcurrentLinkedQueue<>();
  private final AtomicInteger wakeUps = new AtomicInteger();
  private volatile boolean halfClosed;

  // Used only while sending responses, which one thread does at a time.
  private boolean ended;
  private int answered;

  private KeepAliveStream(
      LongFunction<CompletableFuture<LeaseKeepAliveResponse>> renew,
      ServerCallStreamObserver<LeaseKeepAliveResponse> client) {
    this.renew = renew;
    this.client = client;
  }

  /** Starts to receive requests. Must be called before the call's handler returns. */
  public static KeepAliveStream open(
      LongFunction<CompletableFuture<LeaseKeepAliveResponse>> renew,
      ServerCallStreamObserver<LeaseKeepAliveResponse> client) {
    var stream = new KeepAliveStream(renew, client);
    client.disableAutoRequest();
    client.setOnCancelHandler(stream::giveUp);
    client.setOnReadyHandler(stream::answer);
    client.request(IN_FLIGHT);
    return stream;
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    var renewal = UnaryResponder.begin(() -> renew.apply(request.getID()));
    renewals.add(renewal);
    var unused = renewal.whenComplete((response, failure) -> answer());
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    answer();
  }

  /** Does nothing, because the cancel handler is called as well. */
  @Override
  public void onError(Throwable cause) {}

  private void giveUp() {
    renewals.forEach(renewal -> renewal.cancel(false));
  }

  /**
   * Sends all responses that are due. If another thread is sending already, it also sends these.
   */
  private void answer() {
    if (wakeUps.getAndIncrement() > 0) {
      return;
    }
    int seen;
    do {
      seen = wakeUps.get();
      answerInTurn();
      listenOn();
    } while (wakeUps.addAndGet(-seen) > 0);
  }

  private void answerInTurn() {
    for (var next = renewals.peek(); next != null && next.isDone(); next = renewals.peek()) {
      renewals.remove();
      answer(next);
    }
    if (halfClosed && renewals.isEmpty() && !ended) {
      ended = true;
      client.onCompleted();
    }
  }

  private void answer(CompletableFuture<LeaseKeepAliveResponse> renewal) {
    if (ended || client.isCancelled()) {
      return;
    }
    try {
      client.onNext(renewal.join());
      answered++;
    } catch (CompletionException failure) {
      ended = true;
      client.onError(FailureStatus.status(failure).asRuntimeException());
      giveUp();
    }
  }

  private void listenOn() {
    if (answered > 0 && client.isReady()) {
      client.request(answered);
      answered = 0;
    }
  }
}
