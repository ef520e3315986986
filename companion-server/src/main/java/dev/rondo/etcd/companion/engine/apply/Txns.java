package dev.rondo.etcd.companion.engine.apply;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Executes transactions in the same three steps as etcd. First, all conditions are evaluated,
 * including those of nested transactions. Then the operations in the chosen branches are checked.
 * Only then, when nothing can be refused any more, they are executed.
 */
public final class Txns {
  private final Store store;
  private final Lessor leases;
  private final ResponseHeaders responseHeaders;

  public Txns(Store store, Lessor leases, ResponseHeaders responseHeaders) {
    this.store = store;
    this.leases = leases;
    this.responseHeaders = responseHeaders;
  }

  /**
   * Returns whether a transaction contains only ranges, so that it does not have to go through the
   * log.
   */
  public static boolean isReadOnly(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
        && request.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
  }

  /**
   * Returns whether a read-only transaction may read this member's state even if it is outdated.
   */
  public static boolean isSerializable(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(op -> op.getRequestRange().getSerializable())
        && request.getFailureList().stream().allMatch(op -> op.getRequestRange().getSerializable());
  }

  /** Returns whether a read-only transaction has only conditions and ranges of single keys. */
  public static boolean isShort(TxnRequest request) {
    return request.getCompareList().stream().allMatch(compare -> compare.getRangeEnd().isEmpty())
        && request.getSuccessList().stream().allMatch(Txns::isOfOneKey)
        && request.getFailureList().stream().allMatch(Txns::isOfOneKey);
  }

  private static boolean isOfOneKey(RequestOp op) {
    return op.getRequestRange().getRangeEnd().isEmpty();
  }

  /** Executes a read-only transaction, on any thread. */
  public TxnResponse read(TxnRequest request) {
    return View.atNewest(store, view -> read(view, request));
  }

  private TxnResponse read(View view, TxnRequest request) {
    var chosen = Chosen.of(view, request);
    checkRanges(view, chosen);
    var responses = new ArrayList<ResponseOp>(chosen.ops().size());
    var ranges = new TxnRanges();
    for (var op : chosen.ops()) {
      responses.add(ranges.execute(view, op.getRequestRange()));
    }
    ranges.checkRead();
    return response(chosen, responses).setHeader(responseHeaders.at(view.revision())).build();
  }

  /** Executes any transaction, on the applying thread. */
  public TxnResponse write(TxnRequest request) {
    var view = new View.Fixed(store, store.revision());
    var chosen = Chosen.of(view, request);
    checkPuts(view, chosen);
    checkRanges(view, chosen);
    try (var change = store.begin()) {
      var run = new Run(change, view.revision());
      var responses = run.all(chosen);
      long revision = change.commit();
      run.ranges.checkApplied();
      return response(chosen, responses).setHeader(responseHeaders.at(revision)).build();
    }
  }

  private static TxnResponse.Builder response(Chosen chosen, List<ResponseOp> responses) {
    return TxnResponse.newBuilder().setSucceeded(chosen.succeeded()).addAllResponses(responses);
  }

  private void checkPuts(View view, Chosen chosen) {
    var nested = chosen.nested().iterator();
    for (var op : chosen.ops()) {
      if (op.hasRequestPut()) {
        checkPut(view, op.getRequestPut());
      } else if (op.hasRequestTxn()) {
        checkPuts(view, nested.next());
      }
    }
  }

  private void checkPut(View view, PutRequest put) {
    if ((put.getIgnoreValue() || put.getIgnoreLease())
        && view.count(Interval.of(put.getKey()), 0).count() == 0) {
      throw EtcdError.KEY_NOT_FOUND.exception();
    }
    if (put.getLease() != Writes.NO_LEASE && !leases.exists(put.getLease())) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
  }

  private void checkRanges(View view, Chosen chosen) {
    var nested = chosen.nested().iterator();
    for (var op : chosen.ops()) {
      if (op.hasRequestRange()) {
        checkRange(view, op.getRequestRange());
      } else if (op.hasRequestTxn()) {
        checkRanges(view, nested.next());
      }
    }
  }

  private void checkRange(View view, RangeRequest range) {
    long revision = range.getRevision();
    if (revision > view.revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    // Refuses a negative revision, unlike a range outside of a transaction, which ignores it.
    if (revision != 0 && revision < store.compactRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  /** A transaction with its chosen branch, and the nested transactions in that branch. */
  private record Chosen(boolean succeeded, List<RequestOp> ops, List<Chosen> nested) {
    static Chosen of(View view, TxnRequest request) {
      boolean succeeded = Compares.holds(view, request.getCompareList());
      var ops = succeeded ? request.getSuccessList() : request.getFailureList();
      var nested = new ArrayList<Chosen>();
      for (var op : ops) {
        if (op.hasRequestTxn()) {
          nested.add(of(view, op.getRequestTxn()));
        }
      }
      return new Chosen(succeeded, ops, nested);
    }
  }

  /** Executes the operations of a transaction, the third step. */
  private final class Run {
    private final TxnRanges ranges = new TxnRanges();
    private final Writes writes;
    private final View.Changing view;

    Run(Store.Transaction change, long before) {
      this.writes = new Writes(change, leases);
      this.view = new View.Changing(change, before);
    }

    List<ResponseOp> all(Chosen chosen) {
      var nested = chosen.nested().iterator();
      var responses = new ArrayList<ResponseOp>(chosen.ops().size());
      for (var op : chosen.ops()) {
        responses.add(one(op, nested));
      }
      return responses;
    }

    private ResponseOp one(RequestOp op, Iterator<Chosen> nested) {
      return switch (op.getRequestCase()) {
        case REQUEST_RANGE -> ranges.execute(view, op.getRequestRange());
        case REQUEST_PUT -> {
          var response = writes.put(op.getRequestPut());
          yield ResponseOp.newBuilder()
              .setResponsePut(response.setHeader(ResponseHeaders.inner(view.revision())))
              .build();
        }
        case REQUEST_DELETE_RANGE -> {
          var response = writes.delete(op.getRequestDeleteRange());
          yield ResponseOp.newBuilder()
              .setResponseDeleteRange(response.setHeader(ResponseHeaders.inner(view.revision())))
              .build();
        }
        case REQUEST_TXN -> {
          var chosen = nested.next();
          // The header of a nested transaction is present but empty, as in etcd.
          var response = response(chosen, all(chosen)).setHeader(ResponseHeaders.inner(0));
          yield ResponseOp.newBuilder().setResponseTxn(response).build();
        }
        case REQUEST_NOT_SET -> ResponseOp.getDefaultInstance();
      };
    }
  }
}
