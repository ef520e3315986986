package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.transport.Hedge;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one read attempt with its hedged read, which is a copy that may be sent to a second
 * member if the attempt is overdue. Thread-safe.
 *
 * <p>The first response wins. The slower request is not cancelled, because etcd does the work
 * anyway, and etcd 3.5 would count a cancelled request as failed. Only the original attempt can
 * fail the read; a failure of the copy is ignored.
 */
final class HedgedRead<R> implements Hedge, AttemptCallback<R> {
  private final AttemptSender<?, R> sender;
  private final @Nullable Token token;
  private final AttemptCallback<R> callback;
  private final AtomicBoolean isOver = new AtomicBoolean();

  HedgedRead(AttemptSender<?, R> sender, @Nullable Token token, AttemptCallback<R> callback) {
    this.sender = sender;
    this.token = token;
    this.callback = callback;
  }

  @Override
  public boolean isSmall() {
    return sender.isSmallRead();
  }

  @Override
  public void send(MemberKey late) {
    if (!isOver()) {
      sender.sendHedge(this, late, token, this::hedgeEnded);
    }
  }

  @Override
  public boolean isOver() {
    return isOver.get();
  }

  /** Handles the result of the original attempt, or a successful response to the copy. */
  @Override
  public void ended(@Nullable R response, @Nullable AttemptFailure failure) {
    if (isOver.compareAndSet(false, true)) {
      callback.ended(response, failure);
    } else if (response != null) {
      sender.discarded(response);
    }
  }

  private void hedgeEnded(@Nullable R response, @Nullable AttemptFailure failure) {
    if (failure == null) {
      ended(response, null);
    }
  }
}
