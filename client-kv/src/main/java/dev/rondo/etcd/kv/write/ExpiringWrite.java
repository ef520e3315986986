package dev.rondo.etcd.kv.write;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Carries out a write whose puts have the {@code ttl} option. It grants the leases, sends the
 * write, and then revokes the leases that are no longer needed: new leases to which no key was
 * attached, and the leases that the keys had from an earlier write with {@code ttl}. If a
 * revocation fails, the lease simply expires.
 */
public final class ExpiringWrite {
  /**
   * The longest time that a caller waits for the revocation of unused leases. The result of the
   * write is already known, so a slow cluster must not hold it back for long.
   */
  private static final long MAX_REVOCATION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WriteSender sender;
  private final WriteOperation<?> caller;
  private final List<LeaseGrantRequest> grants;
  private final boolean awaitsRevocation;
  private final TxnRequest txn;
  private final Function<WriteSender, CompletableFuture<TxnResponse>> write;

  private ExpiringWrite(
      WriteSender sender,
      WriteOperation<?> caller,
      TtlLeases leases,
      TxnRequest txn,
      Function<WriteSender, CompletableFuture<TxnResponse>> write) {
    this.sender = sender;
    this.caller = caller;
    this.grants = leases.grants();
    this.awaitsRevocation = leases.awaitsRevocation();
    this.txn = txn;
    this.write = write;
  }

  /** Grants the lease for a put, and then sends the put. */
  public static <T> CompletableFuture<T> put(
      WriteSender sender, PutRequest put, TtlLeases leases, Function<PutResponse, T> result) {
    return start(
        sender,
        Rpcs.Kv.PUT.operation(),
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build(),
        leases,
        step -> step.put(put, TxnResults::of),
        response -> result.apply(TxnResults.put(response, 0)));
  }

  /** Grants the leases for a transaction's puts, and then sends the transaction. */
  public static <T> CompletableFuture<T> txn(
      WriteSender sender,
      String operation,
      TxnRequest txn,
      TtlLeases leases,
      Function<TxnResponse, T> result) {
    return start(
        sender,
        operation,
        txn,
        leases,
        step -> step.send(operation, txn, Function.identity()),
        result);
  }

  private static <T> CompletableFuture<T> start(
      WriteSender sender,
      String operation,
      TxnRequest txn,
      TtlLeases leases,
      Function<WriteSender, CompletableFuture<TxnResponse>> write,
      Function<TxnResponse, T> result) {
    return sender
        .calls()
        .observe(
            operation,
            steps -> {
              WriteOperation<T> caller = new WriteOperation<>(steps, operation, result);
              if (caller.begin()) {
                new ExpiringWrite(sender, caller, leases, txn, write).grantFrom(0);
              }
              return caller;
            });
  }

  private void grantFrom(int index) {
    if (index == grants.size()) {
      caller.then(caller.send(this::send), this::applied, this::failed);
      return;
    }
    caller.then(
        caller.step(caller.calls().call(Rpcs.Lease.GRANT, grants.get(index), response -> true)),
        granted -> grantFrom(index + 1),
        failure -> {
          if (hasCode(failure, Code.LEASE_EXIST)) { // granted by an earlier attempt
            grantFrom(index + 1);
            return;
          }
          grants.subList(0, isNotApplied(failure) ? index : index + 1).forEach(this::release);
          caller.fail(caller.notApplied("cannot grant a lease for the ttl option: ", failure));
        });
  }

  private CompletableFuture<TxnResponse> send(Calls step) {
    try {
      return write.apply(sender.over(step));
    } catch (IllegalArgumentException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private void applied(TxnResponse response) {
    List<CompletableFuture<?>> revocations = new ArrayList<>();
    for (LeaseGrantRequest grant : grants) {
      List<ByteString> keys = keysPut(txn, response, grant.getID());
      if (keys.isEmpty()) {
        revocations.add(tryRevoke(sender.calls(), caller.operation(), grant.getID()));
      } else {
        releaseFormer(keys, grant, response.getHeader().getRevision());
      }
    }
    if (awaitsRevocation && !revocations.isEmpty()) {
      caller.succeedAfter(briefWaitFor(revocations), () -> response);
    } else {
      caller.succeed(() -> response);
    }
  }

  /**
   * Returns a future that succeeds when all revocations have finished, or after a short wait that
   * ends well before the caller's deadline. Closing the connection also finishes the revocations.
   */
  private CompletableFuture<?> briefWaitFor(List<CompletableFuture<?>> revocations) {
    CompletableFuture<?> wait =
        CompletableFuture.allOf(revocations.toArray(CompletableFuture[]::new));
    long nanos = Math.min(MAX_REVOCATION_WAIT_NANOS, caller.nanosLeft() / 2);
    sender.calls().scheduler().unlessDone(wait, nanos, () -> wait.complete(null));
    return wait;
  }

  private void releaseFormer(List<ByteString> keys, LeaseGrantRequest grant, long revision) {
    Calls calls = sender.calls();
    var written =
        new LatestLeases.WrittenLease(
            grant.getID(),
            calls.history().latest().epoch(),
            revision,
            calls.scheduler().deadline(TimeUnit.SECONDS.toNanos(grant.getTTL())),
            caller.mayBeRepeated());
    // Copied so that the timer's lambda does not keep the request and its values in memory.
    String operation = caller.operation();
    calls
        .shared(LatestLeases.class, () -> new LatestLeases(calls.scheduler()))
        .written(keys, written, former -> release(calls, operation, former));
  }

  private void failed(Throwable failure) {
    if (isNotApplied(failure) || failure instanceof IllegalArgumentException) {
      grants.forEach(this::release);
    }
    caller.fail(failure);
  }

  private static boolean isNotApplied(Throwable failure) {
    return failure instanceof EtcdException known && known.outcome() == WriteOutcome.NOT_APPLIED;
  }

  /**
   * Returns the keys that the transaction has attached to {@code lease}. Considers only the
   * branches that were executed.
   */
  private static List<ByteString> keysPut(TxnRequest txn, TxnResponse response, long lease) {
    List<ByteString> keys = new ArrayList<>();
    List<RequestOp> branch = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    for (int i = 0; i < Math.min(branch.size(), response.getResponsesCount()); i++) {
      RequestOp op = branch.get(i);
      if (op.getRequestPut().getLease() == lease) {
        keys.add(op.getRequestPut().getKey());
      }
      keys.addAll(keysPut(op.getRequestTxn(), response.getResponses(i).getResponseTxn(), lease));
    }
    return keys;
  }

  private void release(LeaseGrantRequest grant) {
    release(sender.calls(), caller.operation(), grant.getID());
  }

  /** Revokes a lease in the background. The caller does not wait, but a graceful close does. */
  private static void release(Calls callers, String operation, long id) {
    var unused = tryRevoke(callers, operation, id);
  }

  /**
   * Revokes a lease, unless etcd reports that a key is attached to it. A lease that appears unused
   * can have a key for two reasons. If a retry or a proxy has repeated the transaction, the
   * response describes only the second execution, and the first one may have written the key. Or
   * the application may have attached another key to the lease.
   *
   * @return a future that succeeds when the attempt has finished, even if the revocation has failed
   */
  private static CompletableFuture<Boolean> tryRevoke(Calls callers, String operation, long id) {
    Calls calls = callers.with(callers.settings().with(call -> call.background(true))).followUp();
    Runnable onEnd;
    try {
      onEnd = calls.begin(operation);
    } catch (EtcdException closed) {
      return CompletableFuture.completedFuture(false);
    }
    return revokeIfEmpty(calls, id)
        .whenComplete((done, failure) -> onEnd.run())
        .exceptionally(failure -> false);
  }

  private static CompletableFuture<Boolean> revokeIfEmpty(Calls calls, long id) {
    var inspect = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
    return calls
        .call(
            Rpcs.Lease.TIME_TO_LIVE,
            inspect,
            lease -> lease.getGrantedTTL() > 0 && lease.getKeysCount() == 0)
        .thenCompose(
            isEmpty ->
                isEmpty
                    ? calls.call(Rpcs.Lease.REVOKE, revoke, response -> true)
                    : CompletableFuture.completedFuture(false));
  }
}
