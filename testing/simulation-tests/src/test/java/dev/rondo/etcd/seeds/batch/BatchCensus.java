package dev.rondo.etcd.seeds.batch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/** Notes which kinds of batches reach the members, so that a test can tell that all are formed. */
final class BatchCensus {
  private final RunContext run;

  BatchCensus(RunContext run) {
    this.run = run;
  }

  void count(MessageLite request) {
    if (!(request instanceof TxnRequest txn)) {
      return;
    }
    List<RequestOp> all = new ArrayList<>();
    List<ByteString> compared = new ArrayList<>();
    flatten(txn, all, compared);
    List<RequestOp> calls = all.stream().filter(op -> isOfBurst(keyOf(op))).toList();
    if (calls.size() < 3) { // two may be the keys of guards, and look like conditional writes
      return;
    }
    List<ByteString> keys = calls.stream().map(BatchCensus::keyOf).toList();
    boolean hasSlot = all.stream().anyMatch(op -> op.hasRequestPut() && !isOfBurst(keyOf(op)));
    run.reach(
        "batch of "
            + (hasSlot ? "exactly-once " : "")
            + (compared.containsAll(keys) ? "conditional " : "")
            + kindOf(calls.get(0)));
    if (compared.stream().anyMatch(key -> isOfBurst(key) && !keys.contains(key))) {
      run.reach("batch with guards");
    }
    if (calls.stream().anyMatch(op -> op.getRequestPut().getLease() != 0)) {
      run.reach("batch with a missing lease");
    }
    if (calls.stream().anyMatch(op -> op.getRequestRange().getRevision() != 0)) {
      run.reach("batch with a future revision");
    }
  }

  private static void flatten(TxnRequest txn, List<RequestOp> ops, List<ByteString> compared) {
    txn.getCompareList().forEach(compare -> compared.add(compare.getKey()));
    for (RequestOp op : txn.getSuccessList()) {
      if (op.hasRequestTxn()) {
        flatten(op.getRequestTxn(), ops, compared);
      } else {
        ops.add(op);
      }
    }
  }

  private static boolean isOfBurst(ByteString key) {
    return key.toStringUtf8().startsWith(Bursts.KEYS);
  }

  private static ByteString keyOf(RequestOp op) {
    if (op.hasRequestPut()) {
      return op.getRequestPut().getKey();
    }
    return op.hasRequestRange()
        ? op.getRequestRange().getKey()
        : op.getRequestDeleteRange().getKey();
  }

  private static String kindOf(RequestOp op) {
    if (op.hasRequestPut()) {
      return "puts";
    }
    return op.hasRequestRange() ? "gets" : "deletes";
  }
}
