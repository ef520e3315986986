package dev.rondo.etcd.simulation.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** Counts the reads and probes that reach one member, and makes them take time if a test asks. */
public final class MemberLoad {
  private static final ByteString PROBE_KEY = ByteString.copyFrom(new byte[1]);

  private final EventLoop loop;
  private Duration turn = Duration.ZERO;
  private Function<String, Duration> work = key -> Duration.ZERO;
  private Consumer<MessageLite> listener = request -> {};
  private Duration loginWork = Duration.ZERO;
  private boolean ignoresRenewals;
  private long busyUntil;
  private int reads;
  private int probes;

  MemberLoad(EventLoop loop) {
    this.loop = loop;
  }

  /** Has reads and probes queue for one processor, which each of them needs for this time. */
  public void queueFor(Duration time) {
    turn = time;
  }

  /** Has each read take the time for its first key, without delaying other requests. */
  public void setWork(Function<String, Duration> byKey) {
    work = byKey;
  }

  /** Has each login take this time, without delaying other requests. */
  public void setLoginWork(Duration time) {
    loginWork = time;
  }

  /** Has the member answer no renewal that a client sends to it, but all other requests. */
  public void setIgnoresRenewals(boolean given) {
    ignoresRenewals = given;
  }

  boolean ignoresRenewals() {
    return ignoresRenewals;
  }

  /** Calls {@code given} with each unary request that arrives, in place of an earlier listener. */
  public void onRequest(Consumer<MessageLite> given) {
    listener = given;
  }

  /** Returns the number of gets and batches of gets so far, without the client's own probes. */
  public int reads() {
    return reads;
  }

  /** Returns the number of status requests and quorum probes so far. */
  public int probes() {
    return probes;
  }

  /** Runs {@code serve} once the member has done its work for a unary request. */
  void admit(MessageLite request, Lane lane, Runnable serve) {
    listener.accept(request);
    Duration time = Duration.ZERO;
    if (firstGet(request) instanceof RangeRequest range && !range.getKey().equals(PROBE_KEY)) {
      reads++;
      time = queue().plus(work.apply(range.getKey().toStringUtf8()));
    } else if (request instanceof RangeRequest || request instanceof StatusRequest) {
      probes++;
      time = queue();
    } else if (request instanceof AuthenticateRequest) {
      time = loginWork;
    }
    if (time.isZero()) {
      serve.run();
    } else {
      lane.after(time, serve);
    }
  }

  /** Returns the first get of a batch of gets, which costs as much as the whole batch. */
  private static MessageLite firstGet(MessageLite request) {
    return request instanceof TxnRequest txn
            && txn.getCompareCount() == 0
            && txn.getSuccessCount() > 1
            && txn.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
        ? txn.getSuccess(0).getRequestRange()
        : request;
  }

  private Duration queue() {
    busyUntil = Math.max(busyUntil, loop.now()) + turn.toNanos();
    return Duration.ofNanos(busyUntil - loop.now());
  }
}
