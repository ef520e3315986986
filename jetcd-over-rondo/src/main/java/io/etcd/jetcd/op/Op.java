package io.etcd.jetcd.op;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Requests;
import java.util.Arrays;
import java.util.List;

/** An operation in a transaction. */
public abstract class Op {
  /** The kinds of operations. */
  public enum Type {
    PUT,
    RANGE,
    DELETE_RANGE,
    TXN
  }

  /** The kind of this operation. */
  protected final Type type;

  /** The key without the namespace; null for a nested transaction. */
  protected final ByteString key;

  /** Creates an operation. */
  protected Op(Type type, ByteString key) {
    this.type = type;
    this.key = key;
  }

  /** Returns an operation that writes a key. */
  public static PutOp put(ByteSequence key, ByteSequence value, PutOption option) {
    return new PutOp(key, value, option);
  }

  /** Returns an operation that reads a key or a key range. */
  public static GetOp get(ByteSequence key, GetOption option) {
    return new GetOp(key, option);
  }

  /** Returns an operation that deletes a key or a key range. */
  public static DeleteOp delete(ByteSequence key, DeleteOption option) {
    return new DeleteOp(key, option);
  }

  /** Returns an operation that runs a nested transaction. A null array is treated as empty. */
  public static TxnOp txn(Cmp[] conditions, Op[] success, Op[] failure) {
    return new TxnOp(new TxnParts(listOf(conditions), listOf(success), listOf(failure)));
  }

  private static <T> List<T> listOf(T[] parts) {
    return parts == null ? List.of() : Arrays.asList(parts);
  }

  abstract RequestOp.Builder message(ByteSequence namespace);

  /** A put in a transaction; see {@link Op#put}. */
  public static final class PutOp extends Op {
    private final ByteSequence value;
    private final PutOption option;

    private PutOp(ByteSequence key, ByteSequence value, PutOption option) {
      super(Type.PUT, key.toByteString());
      this.value = value;
      this.option = option;
    }

    @Override
    RequestOp.Builder message(ByteSequence namespace) {
      return RequestOp.newBuilder()
          .setRequestPut(Requests.mapPutRequest(ByteSequence.from(key), value, option, namespace));
    }
  }

  /** A get in a transaction; see {@link Op#get}. */
  public static final class GetOp extends Op {
    private final GetOption option;

    private GetOp(ByteSequence key, GetOption option) {
      super(Type.RANGE, key.toByteString());
      this.option = option;
    }

    @Override
    RequestOp.Builder message(ByteSequence namespace) {
      return RequestOp.newBuilder()
          .setRequestRange(Requests.mapRangeRequest(ByteSequence.from(key), option, namespace));
    }
  }

  /** A delete in a transaction; see {@link Op#delete}. */
  public static final class DeleteOp extends Op {
    private final DeleteOption option;

    private DeleteOp(ByteSequence key, DeleteOption option) {
      super(Type.DELETE_RANGE, key.toByteString());
      this.option = option;
    }

    @Override
    RequestOp.Builder message(ByteSequence namespace) {
      return RequestOp.newBuilder()
          .setRequestDeleteRange(
              Requests.mapDeleteRequest(ByteSequence.from(key), option, namespace));
    }
  }

  /** A nested transaction; see {@link Op#txn}. */
  public static final class TxnOp extends Op {
    private final TxnParts parts;

    private TxnOp(TxnParts parts) {
      super(Type.TXN, null);
      this.parts = parts;
    }

    @Override
    RequestOp.Builder message(ByteSequence namespace) {
      return RequestOp.newBuilder().setRequestTxn(parts.message(namespace));
    }
  }
}
