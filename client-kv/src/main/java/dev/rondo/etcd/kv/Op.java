package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.kv.GetOptions.ChosenGet;
import dev.rondo.etcd.kv.PutOptions.ChosenPut;
import dev.rondo.etcd.kv.write.TtlLeases;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One operation in a {@link Txn}: a get, a put, a delete or a nested transaction. Immutable.
 *
 * <pre>{@code
 * import static dev.rondo.etcd.kv.Op.get;
 * import static dev.rondo.etcd.kv.Op.put;
 *
 * kv.txn(Txn.of(put("a", "1"), get("b")));
 * }</pre>
 *
 * <p>A get sees the changes that earlier operations in the same transaction have made.
 *
 * <p>A transaction fails with {@code DUPLICATE_KEY} if one branch puts the same key twice, or both
 * puts and deletes it. Several deletes may cover the same key. The two branches are checked
 * separately, so you can write a key once in {@code then} and once in {@code orElse}.
 *
 * <p>Two operations are equal if they have the same kind, keys, value and options.
 */
public final class Op {
  /** What an operation does. */
  public enum Kind {
    /** Reads a key or a range. */
    GET,
    /** Writes a key. */
    PUT,
    /** Deletes a key or a range. */
    DELETE,
    /** Runs a nested transaction. */
    TXN
  }

  private final Arguments arguments;

  private Op(Arguments arguments) {
    this.arguments = arguments;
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
    return new Op(new GetArguments(requireNonNull(range, "range"), GetOptions.chosen(options)));
  }

  /** Writes a key and its value, both encoded in UTF-8. */
  public static Op put(String key, String value) {
    return put(Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")));
  }

  /** Writes a key. */
  public static Op put(Bytes key, Bytes value) {
    return put(key, value, options -> {});
  }

  /** Writes a key and its value, both encoded in UTF-8, with options. */
  public static Op put(String key, String value, Consumer<PutOptions> options) {
    return put(
        Bytes.utf8(requireNonNull(key, "key")),
        Bytes.utf8(requireNonNull(value, "value")),
        options);
  }

  /** Writes a key with options. */
  public static Op put(Bytes key, Bytes value, Consumer<PutOptions> options) {
    Requests.requireNotEmpty(key);
    return new Op(
        new PutArguments(key, requireNonNull(value, "value"), PutOptions.chosen(options)));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes. */
  public static Op put(String key, Bytes value) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes. */
  public static <T> Op put(String key, T value, Codec<T> codec) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, codec);
  }

  /** Writes a key with a value that {@code codec} encodes. */
  public static <T> Op put(Bytes key, T value, Codec<T> codec) {
    requireNonNull(codec, "codec");
    return put(key, codec.encode(value));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes, and with options. */
  public static Op put(String key, Bytes value, Consumer<PutOptions> options) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, options);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes, and with options. */
  public static <T> Op put(String key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, codec, options);
  }

  /** Writes a key with a value that {@code codec} encodes, and with options. */
  public static <T> Op put(Bytes key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    requireNonNull(codec, "codec");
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
    return new Op(
        new DeleteArguments(requireNonNull(range, "range"), DeleteOptions.request(options)));
  }

  /**
   * Runs a nested transaction. Its comparisons see the store as it was before the outer transaction
   * began, so they do not see the outer transaction's writes.
   *
   * <p>Do not nest transactions more than 48 levels deep. The protobuf library cannot parse the
   * response to such a transaction, so the call fails with an unknown outcome.
   *
   * @throws IllegalArgumentException if {@code txn} has neither comparisons nor operations
   */
  public static Op txn(Txn txn) {
    requireNonNull(txn, "txn");
    txn.requireNotEmpty();
    return new Op(new TxnArguments(txn));
  }

  /** Returns what this operation does. */
  public Kind kind() {
    return arguments.kind();
  }

  /**
   * Returns the key or range of this operation as it was passed to the factory method, without any
   * namespace prefix. For a single key, {@link KeyRange#start} returns the key. The result is empty
   * for a nested transaction.
   */
  public Optional<KeyRange> range() {
    return arguments.keys();
  }

  /** Returns the value of a put. Empty for other operations. */
  public Optional<Bytes> value() {
    return asPut().map(PutArguments::value);
  }

  /**
   * Returns the {@linkplain PutOptions#lease lease} of a put. Returns {@link LeaseId#NONE} if that
   * option is not set, or if this operation is not a put.
   */
  public LeaseId lease() {
    return asPut().map(put -> LeaseId.of(put.options().request().getLease())).orElse(LeaseId.NONE);
  }

  /**
   * Returns the {@linkplain PutOptions#ttl time to live} of a put, rounded up to whole seconds.
   * Empty if that option is not set, or if this operation is not a put.
   */
  public Optional<Duration> ttl() {
    return asPut()
        .map(put -> put.options().ttlSeconds())
        .filter(seconds -> seconds != 0)
        .map(Duration::ofSeconds);
  }

  /** Returns the nested transaction. Empty for other operations. */
  public Optional<Txn> nested() {
    return arguments instanceof TxnArguments nested ? Optional.of(nested.txn()) : Optional.empty();
  }

  private Optional<PutArguments> asPut() {
    return arguments instanceof PutArguments put ? Optional.of(put) : Optional.empty();
  }

  /** Returns the protobuf message for this operation. */
  RequestOp message(Requests requests, TtlLeases leases) {
    return arguments.message(requests, leases).build();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Op that && arguments.equals(that.arguments);
  }

  @Override
  public int hashCode() {
    return arguments.hashCode();
  }

  /** Returns the kind, the keys and the options, but not the value, which may be a secret. */
  @Override
  public String toString() {
    return arguments.toString();
  }

  private static String describe(String kind, String subject, List<String> options) {
    List<String> parts = new ArrayList<>(List.of(subject));
    parts.addAll(options);
    return "Op." + kind + parts;
  }

  /** The arguments of one of the factory methods. */
  private interface Arguments {
    Kind kind();

    Optional<KeyRange> keys();

    RequestOp.Builder message(Requests requests, TtlLeases leases);
  }

  private record GetArguments(KeyRange range, ChosenGet options) implements Arguments {
    @Override
    public Kind kind() {
      return Kind.GET;
    }

    @Override
    public Optional<KeyRange> keys() {
      return Optional.of(range);
    }

    @Override
    public RequestOp.Builder message(Requests requests, TtlLeases leases) {
      return RequestOp.newBuilder().setRequestRange(requests.get(range, options));
    }

    @Override
    public String toString() {
      return describe("get", range.toString(), options.describe());
    }
  }

  private record PutArguments(Bytes key, Bytes value, ChosenPut options) implements Arguments {
    @Override
    public Kind kind() {
      return Kind.PUT;
    }

    @Override
    public Optional<KeyRange> keys() {
      return Optional.of(KeyRange.key(key));
    }

    @Override
    public RequestOp.Builder message(Requests requests, TtlLeases leases) {
      return RequestOp.newBuilder().setRequestPut(requests.put(key, value, options, leases));
    }

    @Override
    public String toString() {
      return describe("put", "key=" + KeyText.of(key) + ", value=" + value, options.describe());
    }
  }

  private record DeleteArguments(KeyRange range, DeleteRangeRequest options) implements Arguments {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }

    @Override
    public Optional<KeyRange> keys() {
      return Optional.of(range);
    }

    @Override
    public RequestOp.Builder message(Requests requests, TtlLeases leases) {
      return RequestOp.newBuilder().setRequestDeleteRange(requests.delete(range, options));
    }

    @Override
    public String toString() {
      return describe(
          "delete", range.toString(), options.getPrevKv() ? List.of("prevKv") : List.of());
    }
  }

  private record TxnArguments(Txn txn) implements Arguments {
    @Override
    public Kind kind() {
      return Kind.TXN;
    }

    @Override
    public Optional<KeyRange> keys() {
      return Optional.empty();
    }

    @Override
    public RequestOp.Builder message(Requests requests, TtlLeases leases) {
      return RequestOp.newBuilder().setRequestTxn(requests.txn(txn, leases));
    }

    @Override
    public String toString() {
      return describe("txn", txn.toString(), List.of());
    }
  }
}
