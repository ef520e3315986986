package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An operation of a transaction. Immutable.
 *
 * <pre>{@code
 * import static dev.rondo.etcd.kv.Op.get;
 * import static dev.rondo.etcd.kv.Op.put;
 *
 * kv.txn(Txn.of(put("a", "1"), get("b")));
 * }</pre>
 *
 * <p>A get sees the changes of earlier operations in the same transaction. A transaction must not
 * write a key more than once; otherwise it fails with {@code DUPLICATE_KEY}.
 */
public final class Op {
  private final Function<Requests, RequestOp.Builder> message;

  private Op(Function<Requests, RequestOp.Builder> message) {
    this.message = message;
  }

  /** Reads one key, encoded in UTF-8. */
  public static Op get(String key) {
    return get(KeyRange.key(key));
  }

  /** Reads one key. */
  public static Op get(Bytes key) {
    return get(KeyRange.key(key));
  }

  /** Reads one key, encoded in UTF-8, with options. */
  public static Op get(String key, Consumer<GetOptions> options) {
    return get(KeyRange.key(key), options);
  }

  /** Reads one key with options. */
  public static Op get(Bytes key, Consumer<GetOptions> options) {
    return get(KeyRange.key(key), options);
  }

  /** Reads a range. */
  public static Op get(KeyRange range) {
    return get(range, options -> {});
  }

  /** Reads a range with options. */
  public static Op get(KeyRange range, Consumer<GetOptions> options) {
    RangeRequest chosen = GetOptions.request(options);
    return new Op(requests -> RequestOp.newBuilder().setRequestRange(requests.get(range, chosen)));
  }

  /** Writes a key and its value, both encoded in UTF-8. */
  public static Op put(String key, String value) {
    return put(Bytes.utf8(key), Bytes.utf8(value));
  }

  /** Writes a key. */
  public static Op put(Bytes key, Bytes value) {
    return put(key, value, options -> {});
  }

  /** Writes a key and its value, both encoded in UTF-8, with options. */
  public static Op put(String key, String value, Consumer<PutOptions> options) {
    return put(Bytes.utf8(key), Bytes.utf8(value), options);
  }

  /** Writes a key with options. */
  public static Op put(Bytes key, Bytes value, Consumer<PutOptions> options) {
    Requests.requireNotEmpty(key);
    PutRequest chosen = PutOptions.request(options);
    return new Op(
        requests -> RequestOp.newBuilder().setRequestPut(requests.put(key, value, chosen)));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes. */
  public static Op put(String key, Bytes value) {
    return put(Bytes.utf8(key), value);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes. */
  public static <T> Op put(String key, T value, Codec<T> codec) {
    return put(Bytes.utf8(key), value, codec);
  }

  /** Writes a key with a value that {@code codec} encodes. */
  public static <T> Op put(Bytes key, T value, Codec<T> codec) {
    return put(key, codec.encode(value));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes, and with options. */
  public static Op put(String key, Bytes value, Consumer<PutOptions> options) {
    return put(Bytes.utf8(key), value, options);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes, and with options. */
  public static <T> Op put(String key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return put(Bytes.utf8(key), value, codec, options);
  }

  /** Writes a key with a value that {@code codec} encodes, and with options. */
  public static <T> Op put(Bytes key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return put(key, codec.encode(value), options);
  }

  /** Deletes one key, encoded in UTF-8. */
  public static Op delete(String key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key. */
  public static Op delete(Bytes key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key, encoded in UTF-8, with options. */
  public static Op delete(String key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes one key with options. */
  public static Op delete(Bytes key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes a range. */
  public static Op delete(KeyRange range) {
    return delete(range, options -> {});
  }

  /** Deletes a range with options. */
  public static Op delete(KeyRange range, Consumer<DeleteOptions> options) {
    DeleteRangeRequest chosen = DeleteOptions.request(options);
    return new Op(
        requests -> RequestOp.newBuilder().setRequestDeleteRange(requests.delete(range, chosen)));
  }

  /**
   * Runs a nested transaction. Its comparisons see the store as it was before the outer
   * transaction.
   *
   * <p>protobuf cannot read the response if more than 48 transactions are nested in each other.
   * Such a call ends with an unknown outcome.
   *
   * @throws IllegalArgumentException if it has neither comparisons nor operations
   */
  public static Op txn(Txn txn) {
    txn.requireNotEmpty();
    return new Op(requests -> RequestOp.newBuilder().setRequestTxn(requests.txn(txn)));
  }

  /** Returns the message for this operation. */
  RequestOp message(Requests requests) {
    return message.apply(requests).build();
  }
}
