package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.GetOptions.ChosenGet;
import dev.rondo.etcd.kv.batch.KvSender;
import dev.rondo.etcd.kv.bulk.BulkResult;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.cache.sync.CacheMirror;
import dev.rondo.etcd.kv.cache.sync.WatchedKeyCache;
import dev.rondo.etcd.kv.range.ChildListing;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.transact.run.TransactCall;
import dev.rondo.etcd.kv.transact.run.TransactScope;
import dev.rondo.etcd.kv.typed.decode.DecodedContents;
import dev.rondo.etcd.kv.typed.decode.LockKeyFilter;
import dev.rondo.etcd.kv.typed.decode.TypedKeys;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import dev.rondo.etcd.kv.watch.stream.WatchPublisher;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.OpenEndedDeleteCheck;
import dev.rondo.etcd.kv.write.TtlLeases;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous client for etcd's key-value API. It has the same operations as {@link KvClient},
 * but returns futures instead of blocking. Get an instance from {@link KvClient#async}.
 * Thread-safe.
 *
 * <pre>{@code
 * CompletableFuture<PutResult> later = kv.async().put("a", "b");
 * }</pre>
 *
 * <p>If a call fails, its future completes with the {@code EtcdException} that the blocking method
 * would throw. An invalid argument throws an {@link IllegalArgumentException} immediately, instead
 * of failing the future. Cancelling a future cancels the call. Futures complete on the executor
 * from the {@linkplain CallSettings call settings}, which by default is the connection's executor.
 *
 * <p>See {@link KvClient} for timeouts and retries, and for how to retry writes safely.
 */
public class AsyncKvClient {
  private final Calls calls;
  private final Namespace namespace;
  private final Requests requests;
  private final Results results;
  private final Guards guards;
  private final KvSender sender;

  AsyncKvClient(Calls calls, Namespace namespace, Guards guards) {
    this.calls = calls;
    this.namespace = namespace;
    this.guards = guards;
    this.sender = new KvSender(calls, guards);
    this.requests = new Requests(calls, namespace);
    this.results = new Results(namespace);
  }

  /**
   * Returns a copy of this client with some call settings changed, as in {@code kv.with(call ->
   * call.timeout(Duration.ofSeconds(3)))}. Settings that {@code changes} does not set keep their
   * current values. This client itself is not modified.
   */
  public AsyncKvClient with(Consumer<CallSettings.Builder> changes) {
    requireNonNull(changes, "changes");
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client in which {@code settings} replaces all call settings. This client
   * itself is not modified.
   */
  public AsyncKvClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncKvClient(calls.with(settings), namespace, guards);
  }

  /** Reads one key, encoded in UTF-8. The result is empty if the key does not exist. */
  public CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(Bytes.utf8(requireNonNull(key, "key")));
  }

  /**
   * Reads one key. The result is empty if the key does not exist. The read is linearizable: it sees
   * every write that completed before the call.
   */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return get(KeyRange.key(key), ChosenGet.DEFAULT, results::first);
  }

  /** Reads one key, encoded in UTF-8, with options, such as a revision. */
  public CompletableFuture<Optional<KeyValue>> get(String key, Consumer<GetOptions> options) {
    return get(Bytes.utf8(requireNonNull(key, "key")), options);
  }

  /**
   * Reads one key with options, such as a revision. The result is empty if the key does not exist.
   *
   * @throws IllegalArgumentException if the options set {@code countOnly}
   */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key, Consumer<GetOptions> options) {
    ChosenGet chosen = GetOptions.chosen(options);
    if (chosen.request().getCountOnly()) {
      throw new IllegalArgumentException(
          "countOnly cannot be used when reading a single key. Pass a KeyRange instead");
    }
    return get(KeyRange.key(key), chosen, results::first);
  }

  /** Reads one key, encoded in UTF-8; see {@link #getWithHeader(Bytes)}. */
  public CompletableFuture<GetResult> getWithHeader(String key) {
    return getWithHeader(Bytes.utf8(requireNonNull(key, "key")));
  }

  /**
   * Reads one key like {@link #get(Bytes)}, and also returns the response header. The header
   * contains the store's revision at the time of the read, even if the key does not exist. Start a
   * watch at the next revision to receive all later changes.
   */
  public CompletableFuture<GetResult> getWithHeader(Bytes key) {
    return get(KeyRange.key(key), ChosenGet.DEFAULT, results::get);
  }

  /**
   * Reads all keys in a range with a single request. For a large range, use {@link
   * #scan(KeyRange)}, which reads page by page.
   */
  public CompletableFuture<RangeResult> get(KeyRange range) {
    return get(range, ChosenGet.DEFAULT, results::range);
  }

  /**
   * Reads a range with options, such as a sort order, or {@link GetOptions#limit} and {@link
   * GetOptions#after(Bytes)} for pagination.
   */
  public CompletableFuture<RangeResult> get(KeyRange range, Consumer<GetOptions> options) {
    return get(range, GetOptions.chosen(options), results::range);
  }

  private <T> CompletableFuture<T> get(
      KeyRange range, ChosenGet options, Function<RangeResponse, T> result) {
    return sender.get(requests.get(range, options), result);
  }

  /** Writes a key and its value, both encoded in UTF-8. */
  public CompletableFuture<PutResult> put(String key, String value) {
    return put(Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")));
  }

  /**
   * Creates or overwrites a key. If the key was attached to a lease, it is detached, and so no
   * longer expires.
   */
  public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
    return put(key, value, options -> {});
  }

  /** Writes a key and its value, both encoded in UTF-8, with options, such as a lease. */
  public CompletableFuture<PutResult> put(String key, String value, Consumer<PutOptions> options) {
    return put(
        Bytes.utf8(requireNonNull(key, "key")),
        Bytes.utf8(requireNonNull(value, "value")),
        options);
  }

  /**
   * Writes a key with options, such as a lease or a time to live (TTL).
   *
   * @throws IllegalArgumentException if the key is empty
   */
  public CompletableFuture<PutResult> put(Bytes key, Bytes value, Consumer<PutOptions> options) {
    TtlLeases leases = requests.newLeases();
    PutRequest put = requests.put(key, value, PutOptions.chosen(options), leases);
    return sender.put(put, leases, results::put);
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes. */
  public CompletableFuture<PutResult> put(String key, Bytes value) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes. */
  public <T> CompletableFuture<PutResult> put(String key, T value, Codec<T> codec) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, codec);
  }

  /** Writes a key with a value that {@code codec} encodes. */
  public <T> CompletableFuture<PutResult> put(Bytes key, T value, Codec<T> codec) {
    requireNonNull(codec, "codec");
    return put(key, codec.encode(value));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes, and with options. */
  public CompletableFuture<PutResult> put(String key, Bytes value, Consumer<PutOptions> options) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, options);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes, and with options. */
  public <T> CompletableFuture<PutResult> put(
      String key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return put(Bytes.utf8(requireNonNull(key, "key")), value, codec, options);
  }

  /** Writes a key with a value that {@code codec} encodes, and with options. */
  public <T> CompletableFuture<PutResult> put(
      Bytes key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    requireNonNull(codec, "codec");
    return put(key, codec.encode(value), options);
  }

  /** Deletes one key, encoded in UTF-8. Does not fail if the key does not exist. */
  public CompletableFuture<DeleteResult> delete(String key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key. Does not fail if the key does not exist. */
  public CompletableFuture<DeleteResult> delete(Bytes key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key, encoded in UTF-8, with options. */
  public CompletableFuture<DeleteResult> delete(String key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes one key with options. */
  public CompletableFuture<DeleteResult> delete(Bytes key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes all keys in a range atomically. */
  public CompletableFuture<DeleteResult> delete(KeyRange range) {
    return delete(range, options -> {});
  }

  /** Deletes all keys in a range with options. */
  public CompletableFuture<DeleteResult> delete(KeyRange range, Consumer<DeleteOptions> options) {
    return sender.delete(requests.delete(range, DeleteOptions.request(options)), results::delete);
  }

  /** Writes keys and values, encoded in UTF-8; see {@link #putAll(Iterable, Consumer)}. */
  public CompletableFuture<BulkResult> putAll(Map<String, String> entries) {
    return putAll(entries, options -> {});
  }

  /** Writes keys and values, encoded in UTF-8; see {@link #putAll(Iterable, Consumer)}. */
  public CompletableFuture<BulkResult> putAll(
      Map<String, String> entries, Consumer<PutOptions> options) {
    return bulk().putAll(entries, Bytes::utf8, options).start();
  }

  /**
   * Writes keys, encoded in UTF-8, with values that {@code codec} encodes; see {@link
   * #putAll(Iterable, Consumer)}.
   */
  public <T> CompletableFuture<BulkResult> putAll(
      Map<String, ? extends T> entries, Codec<T> codec) {
    requireNonNull(entries, "entries");
    requireNonNull(codec, "codec");
    return bulk().putAll(entries, codec::encode, options -> {}).start();
  }

  /** Writes any number of keys; see {@link #putAll(Iterable, Consumer)}. */
  public CompletableFuture<BulkResult> putAll(Iterable<? extends Map.Entry<Bytes, Bytes>> entries) {
    return putAll(entries, options -> {});
  }

  /**
   * Writes any number of keys, <b>not atomically</b>; see {@link KvClient#putAll(Iterable,
   * Consumer)}. The client iterates over {@code entries} on its executor, so do not modify them
   * until the future has completed. Cancelling the future stops the operation, but you then get no
   * report of which keys were written.
   */
  public CompletableFuture<BulkResult> putAll(
      Iterable<? extends Map.Entry<Bytes, Bytes>> entries, Consumer<PutOptions> options) {
    return bulk().putAll(entries, options).start();
  }

  /** Reads keys, encoded in UTF-8; see {@link #getAll(Iterable)}. */
  public CompletableFuture<Map<String, KeyValue>> getAll(Collection<String> keys) {
    return bulk().getAll(keys, Bytes::utf8).start();
  }

  /**
   * Reads any number of keys; see {@link KvClient#getAll(Iterable)}. Do not modify {@code keys}
   * until the future has completed.
   */
  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Iterable<Bytes> keys) {
    return bulk().getAll(keys, Function.identity()).start();
  }

  /** Deletes keys, encoded in UTF-8; see {@link #deleteAll(Iterable)}. */
  public CompletableFuture<BulkResult> deleteAll(Collection<String> keys) {
    return bulk().deleteAll(keys, Bytes::utf8).start();
  }

  /**
   * Deletes any number of keys, <b>not atomically</b>; see {@link KvClient#deleteAll(Iterable)}. Do
   * not modify {@code keys} until the future has completed.
   */
  public CompletableFuture<BulkResult> deleteAll(Iterable<Bytes> keys) {
    return bulk().deleteAll(keys, Function.identity()).start();
  }

  BulkCalls bulk() {
    return new BulkCalls(calls, guards, requests, results);
  }

  /**
   * Runs one of etcd's if-then-else transactions; see {@link Txn}. If a comparison does not hold,
   * the future still completes normally, so check {@link TxnResult#succeeded}.
   *
   * @throws IllegalArgumentException if the transaction has neither comparisons nor operations
   */
  public CompletableFuture<TxnResult> txn(Txn txn) {
    requireNonNull(txn, "txn");
    txn.requireNotEmpty();
    TtlLeases leases = requests.newLeases();
    TxnRequest request = requests.txn(txn, leases);
    try {
      OpenEndedDeleteCheck.check(request);
    } catch (EtcdException e) {
      return CompletableFuture.failedFuture(e);
    }
    return isReadOnly(request)
        ? calls.call(readOnlyRpc(request), request, results::txn)
        : sender.txn("txn", request, leases, results::txn);
  }

  private static Rpc<TxnRequest, TxnResponse> readOnlyRpc(TxnRequest txn) {
    if (!isSerializable(txn)) {
      return Rpcs.Kv.READ_TXN;
    }
    return operations(txn).isEmpty() ? Rpcs.Kv.UNCONFIRMED_TXN : Rpcs.Kv.LOCAL_TXN;
  }

  private static boolean isReadOnly(TxnRequest txn) {
    return operations(txn).stream()
        .allMatch(
            op -> op.hasRequestRange() || (op.hasRequestTxn() && isReadOnly(op.getRequestTxn())));
  }

  /**
   * Returns whether a member answers a read-only transaction from its local data, which it does if
   * all operations, if any, are serializable gets. A nested transaction does not qualify, because
   * etcd always needs a quorum for it.
   */
  private static boolean isSerializable(TxnRequest txn) {
    return operations(txn).stream().allMatch(op -> op.getRequestRange().getSerializable());
  }

  private static List<RequestOp> operations(TxnRequest txn) {
    List<RequestOp> operations = new ArrayList<>(txn.getSuccessList());
    operations.addAll(txn.getFailureList());
    return operations;
  }

  /**
   * Runs {@code code} as one atomic transaction; see {@link KvClient#transact}.
   *
   * <p>The transaction occupies a thread of this client's executor while it runs. At most 64
   * transactions run at a time on each executor, and the others wait without occupying a thread. If
   * the future is cancelled or the timeout expires while {@code code} is running, the code is not
   * interrupted, but its writes are discarded.
   */
  public <T extends @Nullable Object> CompletableFuture<T> transact(Function<Transaction, T> code) {
    return TransactCall.start(transactScope(), code, TransactResult::value);
  }

  /**
   * Runs {@code code} like {@link #transact}, and returns the transaction's revision together with
   * the code's result.
   */
  public <T extends @Nullable Object> CompletableFuture<TransactResult<T>> transactWithRevision(
      Function<Transaction, T> code) {
    return TransactCall.start(transactScope(), code, Function.identity());
  }

  TransactScope transactScope() {
    return new TransactScope(
        calls,
        namespace,
        guards,
        range -> requests.delete(range, DeleteRangeRequest.getDefaultInstance()));
  }

  /** Writes a key if it does not exist. The key and the value are encoded in UTF-8. */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(String key, String value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /**
   * Writes a key if it does not exist. If the key already exists, the call does not fail, so check
   * {@link ConditionalPutResult#succeeded}.
   */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(Bytes key, Bytes value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /**
   * Writes a key if it does not exist, and attaches it to {@code lease}. The key and the value are
   * encoded in UTF-8.
   */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(
      String key, String value, LeaseId lease) {
    return putIfAbsent(
        Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")), lease);
  }

  /**
   * Writes a key if it does not exist, and attaches it to {@code lease}. The check and the write
   * are atomic.
   *
   * @param lease the lease for the new key, or {@link LeaseId#NONE} for no lease
   */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(
      Bytes key, Bytes value, LeaseId lease) {
    return putIfAbsent(key, value, options -> options.lease(lease));
  }

  /**
   * Writes a key with options if it does not exist. The key and the value are encoded in UTF-8. See
   * {@link KvClient#putIfAbsent(Bytes, Bytes, Consumer)}.
   */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(
      String key, String value, Consumer<PutOptions> options) {
    return putIfAbsent(
        Bytes.utf8(requireNonNull(key, "key")),
        Bytes.utf8(requireNonNull(value, "value")),
        options);
  }

  /**
   * Writes a key with a TTL or a lease if the key does not exist; see {@link
   * KvClient#putIfAbsent(Bytes, Bytes, Consumer)}.
   */
  public CompletableFuture<ConditionalPutResult> putIfAbsent(
      Bytes key, Bytes value, Consumer<PutOptions> options) {
    requireNonNull(options, "options");
    Consumer<PutOptions> checked = options.andThen(PutOptions::checkForPutIfAbsent);
    return putIf("putIfAbsent", Compare.missing(key), key, value, checked);
  }

  /**
   * Replaces the value of a key if the current value is {@code expected}. The key keeps its lease.
   * The key and the values are encoded in UTF-8.
   */
  public CompletableFuture<ConditionalPutResult> compareAndSet(
      String key, String expected, String value) {
    return compareAndSet(
        Bytes.utf8(requireNonNull(key, "key")),
        Bytes.utf8(requireNonNull(expected, "expected")),
        Bytes.utf8(requireNonNull(value, "value")));
  }

  /**
   * Atomically replaces the value of a key if the current value is {@code expected}. The key keeps
   * its lease. If the key has another value or does not exist, the call does not fail, so check
   * {@link ConditionalPutResult#succeeded}.
   *
   * <p>This method does not detect a value that was changed and then changed back. To detect that,
   * use {@link #compareAndSet(Bytes, Revision, Bytes)}.
   */
  public CompletableFuture<ConditionalPutResult> compareAndSet(
      Bytes key, Bytes expected, Bytes value) {
    requireNonNull(expected, "expected");
    return putIf(
        "compareAndSet",
        Compare.value(key).isEqualTo(expected),
        key,
        value,
        PutOptions::ignoreLease);
  }

  /**
   * Writes a key if its mod revision is {@code expected}; see {@link #compareAndSet(Bytes,
   * Revision, Bytes)}. The key and the value are encoded in UTF-8.
   *
   * @param expected the mod revision that you have read, or {@link Revision#NONE} if the key must
   *     not exist
   */
  public CompletableFuture<ConditionalPutResult> compareAndSet(
      String key, Revision expected, String value) {
    return compareAndSet(
        Bytes.utf8(requireNonNull(key, "key")),
        expected,
        Bytes.utf8(requireNonNull(value, "value")));
  }

  /**
   * Atomically writes a key if its mod revision (the revision of its last change) is {@code
   * expected}. The key keeps its lease. If the mod revision is different, the call does not fail,
   * so check {@link ConditionalPutResult#succeeded}.
   *
   * @param expected the mod revision that you have read, or {@link Revision#NONE} if the key must
   *     not exist
   */
  public CompletableFuture<ConditionalPutResult> compareAndSet(
      Bytes key, Revision expected, Bytes value) {
    requireNonNull(expected, "expected");
    // etcd rejects ignoreLease for a key that does not exist.
    Consumer<PutOptions> options =
        expected.equals(Revision.NONE) ? put -> {} : PutOptions::ignoreLease;
    return putIf(
        "compareAndSet", Compare.modRevision(key).isEqualTo(expected), key, value, options);
  }

  private CompletableFuture<ConditionalPutResult> putIf(
      String operation, Compare condition, Bytes key, Bytes value, Consumer<PutOptions> options) {
    Txn txn = Txn.when(condition).then(Op.put(key, value, options)).orElse(Op.get(key));
    TtlLeases leases = requests.newLeases().awaitingRevocation();
    return sender.txn(operation, requests.txn(txn, leases), leases, results::conditionalPut);
  }

  /** Compacts the history before {@code revision}; see {@link #compact(Revision, Consumer)}. */
  public CompletableFuture<CompactResult> compact(Revision revision) {
    return compact(revision, options -> {});
  }

  /**
   * Compacts the history before {@code revision}: older revisions can no longer be read or watched.
   * The current keys and values are not affected. The call fails with {@code COMPACTED} if the
   * history was already compacted at this revision or a later one.
   *
   * @throws IllegalArgumentException if the revision is {@link Revision#NONE}
   * @throws UnsupportedOperationException if this client has {@linkplain #guardedBy guards}
   */
  public CompletableFuture<CompactResult> compact(
      Revision revision, Consumer<CompactOptions> options) {
    requireNonNull(revision, "revision");
    requireNonNull(options, "options");
    if (!guards.isEmpty()) {
      throw new UnsupportedOperationException(
          "compact cannot be called on a guarded client, because etcd has no conditional"
              + " compaction. Use a client without guards");
    }
    if (revision.equals(Revision.NONE)) {
      throw new IllegalArgumentException(
          "compact needs a revision of at least 1, but was given Revision.NONE");
    }
    CompactionRequest request =
        CompactionRequest.newBuilder()
            .setRevision(revision.value())
            .mergeFrom(CompactOptions.request(options))
            .build();
    return calls.call(
        Rpcs.Kv.COMPACT, request, response -> new CompactResult(Wire.header(response.getHeader())));
  }

  /** Reads a large range page by page; see {@link #scan(KeyRange, Consumer)}. */
  public CompletableFuture<ScanPage> scan(KeyRange range) {
    return scan(range, options -> {});
  }

  /**
   * Reads a large range page by page. The returned future completes with the first page, and {@link
   * ScanPage#next} reads the following one. Each page is a separate call with its own timeout.
   *
   * <p>All pages are read at the same revision, so they form a consistent snapshot. By default,
   * that is the newest revision at the start of the scan.
   */
  public CompletableFuture<ScanPage> scan(KeyRange range, Consumer<ScanOptions> options) {
    requireNonNull(range, "range");
    requireNonNull(options, "options");
    ScanOptions chosen = new ScanOptions();
    options.accept(chosen);
    return ScanPage.read(calls, namespace, range, chosen);
  }

  /** Lists the direct children of a prefix; see {@link KvClient#children}. */
  public CompletableFuture<List<String>> children(String prefix) {
    return ChildListing.start(calls, namespace, Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /** Watches one key, encoded in UTF-8; see {@link #watch(Bytes, WatchListener)}. */
  public CompletableFuture<Watch> watch(String key, WatchListener listener) {
    return watch(KeyRange.key(key), listener);
  }

  /**
   * Notifies {@code listener} of every change to one key from now on. The key does not have to
   * exist yet. See {@link #watch(KeyRange, Consumer, WatchListener)} for the details.
   */
  public CompletableFuture<Watch> watch(Bytes key, WatchListener listener) {
    return watch(KeyRange.key(key), listener);
  }

  /** Watches one key, encoded in UTF-8, with options; see {@link #watch(Bytes, WatchListener)}. */
  public CompletableFuture<Watch> watch(
      String key, Consumer<WatchOptions> options, WatchListener listener) {
    return watch(KeyRange.key(key), options, listener);
  }

  /** Watches one key with options; see {@link #watch(Bytes, WatchListener)}. */
  public CompletableFuture<Watch> watch(
      Bytes key, Consumer<WatchOptions> options, WatchListener listener) {
    return watch(KeyRange.key(key), options, listener);
  }

  /** Watches a range from now on; see {@link #watch(KeyRange, Consumer, WatchListener)}. */
  public CompletableFuture<Watch> watch(KeyRange range, WatchListener listener) {
    return watch(range, options -> {}, listener);
  }

  /**
   * Notifies {@code listener} of every change in a range; see {@link KvClient#watch(KeyRange,
   * Consumer, WatchListener)}.
   *
   * @return a future that completes when etcd has created the watch. If you cancel or complete the
   *     future before then, for example with {@code orTimeout}, the watch is closed.
   */
  public CompletableFuture<Watch> watch(
      KeyRange range, Consumer<WatchOptions> options, WatchListener listener) {
    requireNonNull(range, "range");
    requireNonNull(options, "options");
    requireNonNull(listener, "listener");
    WatchOptions chosen = WatchOptions.of(options);
    return calls.observe(
        "watch", steps -> new WatchHandle(steps, namespace, range, chosen, listener).start());
  }

  /** Publishes the changes of a range; see {@link #watchPublisher(KeyRange, Consumer)}. */
  public Flow.Publisher<WatchBatch> watchPublisher(KeyRange range) {
    return watchPublisher(range, options -> {});
  }

  /**
   * Returns a publisher of the changes in a range; see {@link KvClient#watchPublisher(KeyRange,
   * Consumer)}.
   */
  public Flow.Publisher<WatchBatch> watchPublisher(KeyRange range, Consumer<WatchOptions> options) {
    requireNonNull(options, "options");
    return new WatchPublisher(calls, namespace, range, WatchOptions.of(options));
  }

  /** Returns a typed view of the keys under a prefix; see {@link KvClient#typed}. */
  public <T> AsyncTypedKv<T> typed(String prefix, Codec<T> codec) {
    return new AsyncTypedKv<>(this, typedKeys(prefix, codec), /* decodesOnCaller= */ false);
  }

  <T> DecodedContents<T> newContents(TypedKeys<T> keys) {
    return new DecodedContents<>(keys, calls);
  }

  <T> TypedKeys<T> typedKeys(String prefix, Codec<T> codec) {
    return TypedKeys.of(
        prefix,
        codec,
        calls::reportUndecodable,
        calls.shared(LockKeyFilter.class, LockKeyFilter::new));
  }

  /** Returns a client for the keys under a prefix; see {@link KvClient#namespace(String)}. */
  public AsyncKvClient namespace(String prefix) {
    return namespace(Namespace.checkedPrefix(prefix));
  }

  /** Returns a client for the keys under a prefix; see {@link KvClient#namespace(Bytes)}. */
  public AsyncKvClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new AsyncKvClient(calls, namespace.nested(prefix), guards);
  }

  /**
   * Returns a client whose writes are applied only if all {@code conditions} hold; see {@link
   * KvClient#guardedBy}.
   */
  public AsyncKvClient guardedBy(Compare... conditions) {
    return new AsyncKvClient(calls, namespace, guards.and(requests.compares(conditions)));
  }

  /**
   * Returns whether a write has failed with {@code GUARD_FAILED}; see {@link
   * KvClient#hasGuardFailed}.
   */
  public boolean hasGuardFailed() {
    return guards.hasFailed().get();
  }

  /** Opens a local cache of a range; see {@link #cache(KeyRange, Consumer)}. */
  public CompletableFuture<KeyCache> cache(KeyRange range) {
    return cache(range, options -> {});
  }

  /**
   * Opens a local cache of a range; see {@link KvClient#cache(KeyRange, Consumer)}.
   *
   * @return a future that completes when the whole range has been loaded and is being watched. If
   *     you cancel or complete the future before then, for example with {@code orTimeout}, the
   *     cache is closed.
   */
  public CompletableFuture<KeyCache> cache(KeyRange range, Consumer<CacheOptions> options) {
    return cache(range, options, null);
  }

  CompletableFuture<KeyCache> cache(
      KeyRange range, Consumer<CacheOptions> options, @Nullable CacheMirror mirror) {
    requireNonNull(range, "range");
    requireNonNull(options, "options");
    CacheOptions chosen = CacheOptions.of(options);
    return calls.observe(
        "cache", steps -> new WatchedKeyCache(steps, namespace, range, chosen, mirror).start());
  }

  /** Returns the namespace, the number of guards and the call settings. */
  @Override
  public String toString() {
    return "AsyncKvClient[namespace=%s, guards=%s, settings=%s]"
        .formatted(namespace, guards.compares().size(), calls.settings());
  }
}
