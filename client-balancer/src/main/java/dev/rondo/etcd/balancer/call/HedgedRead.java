package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.Hedge;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An attempt at a read, and the copy that may go to a second member if it is late. The first
 * response wins. The other request is left to finish: etcd does its work anyway, and 3.5 would
 * count it as failed if it were cancelled. Only the attempt itself can fail the read: a copy that
 * is refused changes nothing. Safe for use by many threads.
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
    Object request = sender.examined();
    return request instanceof StatusRequest
        || (request instanceof RangeRequest range && range.getRangeEnd().isEmpty());
  }

  @Override
  public void send(MemberKey late) {
    if (!isOver()) {
      sender.sendCopy(this, late, token, this::copyEnded);
    }
  }

  @Override
  public boolean isOver() {
    return isOver.get();
  }

  /** Handles the end of the attempt itself. */
  @Override
  public void ended(@Nullable R response, @Nullable AttemptFailure failure) {
    if (isOver.compareAndSet(false, true)) {
      callback.ended(response, failure);
    } else if (response != null) {
      sender.discarded(response);
    }
  }

  private void copyEnded(@Nullable R response, @Nullable AttemptFailure failure) {
    if (failure == null) {
      ended(response, null);
    }
  }
}
