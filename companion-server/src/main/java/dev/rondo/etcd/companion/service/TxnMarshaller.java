package dev.rondo.etcd.companion.service;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses transactions, which may be nested deeper than protobuf reads by default. It counts their
 * parts first, because two bytes of a request can take fifty on the heap.
 */
final class TxnMarshaller implements MethodDescriptor.Marshaller<TxnRequest> {
  /** How many conditions and operations a transaction may have in all, beyond three full lists. */
  private static final int MAX_NESTED_PARTS = 100_000;

  private final long maxParts;

  TxnMarshaller(RequestLimits limits) {
    this.maxParts = MAX_NESTED_PARTS + 3L * limits.txnOps();
  }

  /**
   * @throws EtcdErrorException TOO_MANY_OPS
   * @throws io.grpc.StatusRuntimeException if the message is malformed
   */
  @Override
  public TxnRequest parse(InputStream stream) {
    try {
      byte[] message = stream.readAllBytes();
      if (countTxn(reader(message), 0) > maxParts) {
        throw EtcdError.TOO_MANY_OPS.exception();
      }
      return TxnRequest.parseFrom(reader(message));
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("Invalid protobuf byte sequence")
          .withCause(e)
          .asRuntimeException();
    }
  }

  private static CodedInputStream reader(byte[] message) {
    var in = CodedInputStream.newInstance(message);
    in.setRecursionLimit(RequestLimits.MAX_MESSAGE_DEPTH);
    return in;
  }

  /** Returns the number of conditions and operations of a transaction, with the nested ones. */
  private static int countTxn(CodedInputStream in, int depth) throws IOException {
    if (depth > RequestLimits.MAX_TXN_DEPTH) {
      throw EtcdError.TOO_MANY_OPS.exception();
    }
    int parts = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (isMessage(tag, TxnRequest.SUCCESS_FIELD_NUMBER)
          || isMessage(tag, TxnRequest.FAILURE_FIELD_NUMBER)) {
        int outer = in.pushLimit(in.readRawVarint32());
        parts += 1 + countNested(in, depth);
        in.popLimit(outer);
      } else {
        parts += isMessage(tag, TxnRequest.COMPARE_FIELD_NUMBER) ? 1 : 0;
        in.skipField(tag);
      }
    }
    return parts;
  }

  /** Returns the number of parts of the transaction that an operation holds; 0 if it holds none. */
  private static int countNested(CodedInputStream in, int depth) throws IOException {
    int parts = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (isMessage(tag, RequestOp.REQUEST_TXN_FIELD_NUMBER)) {
        int outer = in.pushLimit(in.readRawVarint32());
        parts += countTxn(in, depth + 1);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
    return parts;
  }

  private static boolean isMessage(int tag, int field) {
    return WireFormat.getTagFieldNumber(tag) == field
        && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  @Override
  public InputStream stream(TxnRequest request) {
    return KVGrpc.getTxnMethod().streamRequest(request);
  }
}
