package dev.rondo.etcd.companion.consensus;

import dev.rondo.etcd.companion.error.FutureFailures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call between two members that is in flight. Whether the request is delivered or lost is decided
 * exactly once, by {@link #where}, so that callers can rely on a {@link NotDeliveredException}.
 */
final class InFlightCall<C, R> {
  private enum DeliveryState {
    OUTBOUND,
    DELIVERED,
    LOST
  }

  private final Network<C> network;
  private final Link link;
  private final Link back;
  private final Function<? super C, CompletableFuture<R>> request;
  private final AtomicReference<DeliveryState> where =
      new AtomicReference<>(DeliveryState.OUTBOUND);
  private final CompletableFuture<R> result = new CompletableFuture<>();

  InFlightCall(Network<C> network, Link link, Function<? super C, CompletableFuture<R>> request) {
    this.network = network;
    this.link = link;
    this.back = link.back();
    this.request = request;
  }

  CompletableFuture<R> result() {
    return result;
  }

  void depart() {
    if (network.isPassable(link)) {
      network.send(link, this::arrive);
    } else {
      lose();
    }
  }

  void linkCut(Link gone) {
    boolean onIt = where.get() == DeliveryState.DELIVERED ? gone.equals(back) : gone.equals(link);
    if (onIt) {
      lose();
    }
  }

  void memberGone(long member) {
    if (link.touches(member)) {
      lose();
    }
  }

  void lose() {
    if (where.compareAndSet(DeliveryState.OUTBOUND, DeliveryState.LOST)) {
      land(
          null,
          new NotDeliveredException("the request between members " + link + " was not delivered"));
    } else {
      land(null, new AnswerLostException("the response between members " + back + " was lost"));
    }
  }

  private void arrive() {
    var callee = network.callee(link.to());
    if (callee == null || !where.compareAndSet(DeliveryState.OUTBOUND, DeliveryState.DELIVERED)) {
      return; // lost, or soon will be: detaching a member fails the calls in flight to it
    }
    CompletableFuture<R> answer;
    try {
      answer = request.apply(callee);
    } catch (RuntimeException | OutOfMemoryError e) {
      answer = CompletableFuture.failedFuture(e);
    }
    var unused = answer.whenComplete(this::reply);
    if (!network.isPassable(back)) {
      lose();
    }
  }

  private void reply(@Nullable R value, @Nullable Throwable failure) {
    if (network.isDelayed(back)) {
      network.send(back, () -> returned(value, failure));
    } else {
      returned(value, failure);
    }
  }

  private void returned(@Nullable R value, @Nullable Throwable failure) {
    if (network.isPassable(back)) {
      land(value, failure);
    } else {
      lose();
    }
  }

  /**
   * Completes the call. Only the first result counts: a response that arrives after the call was
   * lost is ignored.
   */
  private void land(@Nullable R value, @Nullable Throwable failure) {
    network.landed(this);
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(FutureFailures.cause(failure));
    }
  }
}
