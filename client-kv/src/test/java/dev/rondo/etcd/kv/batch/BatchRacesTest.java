package dev.rondo.etcd.kv.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.races.Races;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/**
 * Tests races in which callers cancel while a batch of two puts is being sent. Each call must
 * finish exactly once, and report an outcome that matches what was applied.
 */
@FullRun.Heavy
public class BatchRacesTest {
  private static final ResponseOp PUT_DONE =
      ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()).build();
  private static final TxnResponse BOTH_DONE =
      TxnResponse.newBuilder().addResponses(PUT_DONE).addResponses(PUT_DONE).build();

  private final QueuedCalls connection = new QueuedCalls();
  private final WriteSender sender = new WriteSender(connection, Guards.NONE);
  private final PutCaller first = new PutCaller("first");
  private final PutCaller second = new PutCaller("second");
  private final AtomicInteger batchEnds = new AtomicInteger();
  private final Batch batch =
      new Batch(
          BatchKind.of(sender, first.call.request()),
          BatchLimits.of(connection),
          List.of(first.call, second.call),
          batchEnds::incrementAndGet);

  @Test
  void aCallIsAppliedOnceNoMatterWhenAnotherInItsBatchIsCancelled() {
    Races.explore(getClass(), 150, "startAndRespond", "cancelFirst");
  }

  @Test
  void aCallThatGivesUpDuringAnOutageIsNeverSent() {
    Races.explore(getClass(), 150, "start", "cancelFirst");
  }

  @Test
  void nothingIsSentAfterAllCallersHaveGivenUp() {
    Races.explore(getClass(), 150, "start", "cancelFirst", "cancelSecond");
  }

  public void start() {
    batch.start();
  }

  public void startAndRespond() {
    batch.start();
    connection.respond();
  }

  public void cancelFirst() {
    first.cancel();
  }

  public void cancelSecond() {
    second.cancel();
  }

  @Validate
  public void validate() {
    List<PutRequest> appliedInTheRace = List.copyOf(connection.applied);
    connection.respond();

    assertEquals(1, batchEnds.get(), "ends of the batch");
    for (PutCaller caller : List.of(first, second)) {
      int applied = Collections.frequency(connection.applied, caller.put);
      assertEquals(1, caller.ends.get(), "ends of the call");
      if (caller.call.isCancelled()) {
        assertEquals(appliedInTheRace.contains(caller.put) ? 1 : 0, applied, "times applied");
        assertTrue(applied == 0 || caller.outcome == WriteOutcome.UNKNOWN, "the outcome is true");
      } else {
        assertEquals(1, applied, "times applied");
        assertEquals(caller.put.getKey().toStringUtf8(), caller.call.getNow(null));
      }
    }
  }

  private final class PutCaller {
    final AtomicInteger ends = new AtomicInteger();
    final PutRequest put;
    final BatchedCall<String> call;
    volatile WriteOutcome outcome;

    PutCaller(String key) {
      put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
      call = new BatchedCall<>(sender, KeyRequest.put(put, response -> key), ends::incrementAndGet);
    }

    void cancel() {
      call.cancel(true);
      outcome = call.abandoned(Code.CANCELLED, "interrupted", new InterruptedException()).outcome();
    }
  }

  /** Queues requests as unsent, until {@link #respond} sends and answers them. */
  private static final class QueuedCalls extends FakeCalls {
    final List<PutRequest> applied = new ArrayList<>();
    private final Queue<Runnable> unsent = new ConcurrentLinkedQueue<>();

    QueuedCalls() {
      super(new ExecutorScheduler(new FakeTime(), () -> 0, () -> 0), List.of());
    }

    @Override
    @SuppressWarnings("unchecked") // apply returns the response type that matches the request
    public <Q, R, T> CompletableFuture<T> call(
        Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
      var call = new WithdrawableCall<T>();
      unsent.add(
          () -> {
            if (call.send()) {
              call.complete(result.apply((R) apply(request)));
            }
          });
      return call;
    }

    private Object apply(Object request) {
      if (request instanceof TxnRequest txn) {
        txn.getSuccessList().forEach(op -> applied.add(op.getRequestPut()));
        return BOTH_DONE;
      }
      applied.add((PutRequest) request);
      return PutResponse.getDefaultInstance();
    }

    void respond() {
      while (!unsent.isEmpty()) {
        unsent.remove().run();
      }
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }
  }

  /**
   * A fake call that, like a real one, is either sent or withdrawn but never both, and reports the
   * matching write outcome.
   */
  private static final class WithdrawableCall<T> extends CompletableFuture<T>
      implements Blocking.Awaited {
    private final AtomicReference<WriteOutcome> outcome = new AtomicReference<>();

    boolean send() {
      return !isDone() && outcome.compareAndSet(null, WriteOutcome.UNKNOWN);
    }

    private WriteOutcome withdraw() {
      outcome.compareAndSet(null, WriteOutcome.NOT_APPLIED);
      return outcome.get();
    }

    @Override
    public boolean cancelIfUnsent() {
      return withdraw() == WriteOutcome.NOT_APPLIED && cancel(false);
    }

    @Override
    public EtcdException abandoned(Code code, String detail, Throwable cause) {
      return EtcdException.of(code, withdraw(), "put", detail, cause);
    }
  }
}
