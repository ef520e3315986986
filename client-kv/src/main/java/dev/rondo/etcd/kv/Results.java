package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts protobuf responses to the public result types, and removes the namespace prefix from
 * their keys.
 */
final class Results {
  private static final String TXN = "txn";

  private final Namespace namespace;

  Results(Namespace namespace) {
    this.namespace = namespace;
  }

  Optional<KeyValue> first(RangeResponse response) {
    return first(response, "get");
  }

  private Optional<KeyValue> first(RangeResponse response, String operation) {
    return response.getKvsCount() == 0
        ? Optional.empty()
        : Optional.of(keyValue(response.getKvs(0), operation));
  }

  GetResult get(RangeResponse response) {
    return new GetResult(Wire.header(response.getHeader()), first(response));
  }

  RangeResult range(RangeResponse response) {
    return range(response, Wire.header(response.getHeader()), "get");
  }

  private RangeResult range(RangeResponse response, ResponseHeader header, String operation) {
    return new RangeResult(
        header,
        keyValues(response.getKvsList(), operation),
        response.getCount(),
        response.getMore());
  }

  PutResult put(PutResponse response) {
    return put(response, Wire.header(response.getHeader()), "put");
  }

  private PutResult put(PutResponse response, ResponseHeader header, String operation) {
    return new PutResult(
        header,
        response.hasPrevKv()
            ? Optional.of(keyValue(response.getPrevKv(), operation))
            : Optional.empty());
  }

  DeleteResult delete(DeleteRangeResponse response) {
    return delete(response, Wire.header(response.getHeader()), "delete");
  }

  private DeleteResult delete(
      DeleteRangeResponse response, ResponseHeader header, String operation) {
    return new DeleteResult(
        header, response.getDeleted(), keyValues(response.getPrevKvsList(), operation));
  }

  TxnResult txn(TxnResponse response) {
    return txn(response, Wire.header(response.getHeader()));
  }

  private TxnResult txn(TxnResponse response, ResponseHeader header) {
    List<OpResult> results = new ArrayList<>(response.getResponsesCount());
    for (ResponseOp op : response.getResponsesList()) {
      results.add(op(op, header));
    }
    return new TxnResult(header, response.getSucceeded(), results);
  }

  private OpResult op(ResponseOp op, ResponseHeader outer) {
    return switch (op.getResponseCase()) {
      case RESPONSE_RANGE -> {
        RangeResponse range = op.getResponseRange();
        yield range(range, inner(outer, range.getHeader()), TXN);
      }
      case RESPONSE_PUT -> {
        PutResponse put = op.getResponsePut();
        yield put(put, inner(outer, put.getHeader()), TXN);
      }
      case RESPONSE_DELETE_RANGE -> {
        DeleteRangeResponse delete = op.getResponseDeleteRange();
        yield delete(delete, inner(outer, delete.getHeader()), TXN);
      }
      case RESPONSE_TXN -> {
        TxnResponse txn = op.getResponseTxn();
        yield txn(txn, inner(outer, txn.getHeader()));
      }
      case RESPONSE_NOT_SET ->
          throw MalformedResponse.exception(TXN, "the response to an operation is empty");
    };
  }

  /**
   * Returns a complete header for one operation of a transaction. etcd sets only the revision in
   * the headers of individual operations, so the other fields come from the transaction's header.
   */
  private static ResponseHeader inner(
      ResponseHeader outer, dev.rondo.etcd.wire.ResponseHeader inner) {
    Revision revision = Wire.revision(inner.getRevision());
    return revision.value() == 0
        ? outer
        : new ResponseHeader(outer.clusterId(), outer.memberId(), revision, outer.raftTerm());
  }

  /**
   * Converts the response to a conditional put, which is a transaction that writes a key if its
   * condition holds, and otherwise reads that key.
   */
  ConditionalPutResult conditionalPut(TxnResponse response) {
    ResponseHeader header = Wire.header(response.getHeader());
    if (response.getSucceeded()) {
      return new ConditionalPutResult(header, true, Optional.empty());
    }
    if (response.getResponsesCount() == 0 || !response.getResponses(0).hasResponseRange()) {
      throw MalformedResponse.exception(TXN, "the response does not contain the result of the get");
    }
    return new ConditionalPutResult(
        header, false, first(response.getResponses(0).getResponseRange(), TXN));
  }

  private List<KeyValue> keyValues(List<dev.rondo.etcd.wire.KeyValue> kvs, String operation) {
    if (kvs.isEmpty()) {
      return List.of();
    }
    KeyValue[] values = new KeyValue[kvs.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = keyValue(kvs.get(i), operation);
    }
    return List.of(values);
  }

  private KeyValue keyValue(dev.rondo.etcd.wire.KeyValue kv, String operation) {
    return namespace.removePrefix(Wire.keyValue(kv), operation);
  }
}
