package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.kv.bulk.BulkResult;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.CacheStatus;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.cache.sync.CacheRegistry;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.transact.run.TransactCall;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import dev.rondo.etcd.kv.watch.stream.WatchRegistry;
import dev.rondo.etcd.kv.write.Guards;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes keys. Safe for use by many threads.
 *
 * <pre>{@code
 * KvClient kv = KvClient.over(connection);
 * kv.put("orders/17", "paid");
 * String state = kv.get("orders/17").orElseThrow().value().utf8();
 * RangeResult page = kv.get(KeyRange.prefix("orders/"), get -> get.limit(100).keysOnly());
 * TxnResult done =
 *     kv.txn(
 *         Txn.when(Compare.version("orders/17").isEqualTo(1))
 *             .then(Op.put("orders/17", "shipped"))
 *             .orElse(Op.get("orders/17")));
 * }</pre>
 *
 * <p>All methods that call the cluster throw an {@link EtcdException} if the call fails. A failed
 * read is retried on other endpoints until it succeeds or its timeout expires. A write is retried
 * only if it was certainly not applied. If that is unknown, the write fails with an {@link
 * OutcomeUnknownException}. The safe way to have such a write retried is {@link
 * CallSettings#isExactlyOnce}, with which etcd applies the write at most once. {@link
 * CallSettings#isIdempotent} also allows the retry, but the write may then be applied twice.
 * Interrupting the calling thread cancels the call.
 *
 * <p>A key must have at least one byte; an empty key causes an {@link IllegalArgumentException}.
 */
public class KvClient {
  private final Calls calls;
  private final Namespace namespace;
  private final Guards guards;
  private final AsyncKvClient direct; // completes on I/O threads: only for Blocking.await
  private final AsyncKvClient async;

  KvClient(Calls calls, Namespace namespace, Guards guards) {
    this.calls = calls;
    this.namespace = namespace;
    this.guards = guards;
    this.direct = new AsyncKvClient(calls, namespace, guards);
    this.async = new AsyncKvClient(calls.async(), namespace, guards);
  }

  /** Returns a client that uses {@code connection}. The caller closes the connection. */
  public static KvClient over(Connection connection) {
    return new KvClient(Calls.over(connection), Namespace.ROOT, Guards.NONE);
  }

  /** Returns a client with changed call settings; {@code changes} receives the current ones. */
  public KvClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public KvClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new KvClient(calls.with(settings), namespace, guards);
  }

  /** Returns the call settings of this client. */
  public CallSettings settings() {
    return calls.settings();
  }

  /**
   * Returns the executor on which this client calls listeners. It passes tasks to that of the
   * {@link #settings}, but never rejects one, and never runs one on the submitting thread.
   */
  public Executor executor() {
    return calls.executor();
  }

  /** Returns a client with the same operations that does not block. */
  public AsyncKvClient async() {
    return async;
  }

  /** Reads one key, encoded in UTF-8. Returns empty if the key does not exist. */
  public Optional<KeyValue> get(String key) {
    return Blocking.await(direct.get(key));
  }

  /**
   * Reads one key. Returns empty if the key does not exist. The read is linearizable: it sees every
   * write that completed before the call.
   */
  public Optional<KeyValue> get(Bytes key) {
    return Blocking.await(direct.get(key));
  }

  /** Reads one key, encoded in UTF-8, with options, such as a revision. */
  public Optional<KeyValue> get(String key, Consumer<GetOptions> options) {
    return Blocking.await(direct.get(key, options));
  }

  /**
   * Reads one key with options, such as a revision. Returns empty if the key does not exist.
   *
   * @throws IllegalArgumentException if the options request only a count
   */
  public Optional<KeyValue> get(Bytes key, Consumer<GetOptions> options) {
    return Blocking.await(direct.get(key, options));
  }

  /** Reads one key, encoded in UTF-8; see {@link #getWithHeader(Bytes)}. */
  public GetResult getWithHeader(String key) {
    return Blocking.await(direct.getWithHeader(key));
  }

  /** Reads one key as {@link #get(Bytes)} does, with the revision of the store to watch from. */
  public GetResult getWithHeader(Bytes key) {
    return Blocking.await(direct.getWithHeader(key));
  }

  /** Reads all keys in a range. For large ranges see {@link #scan(KeyRange)}. */
  public RangeResult get(KeyRange range) {
    return Blocking.await(direct.get(range));
  }

  /** Reads a range with options, such as a limit and the key after which a page begins. */
  public RangeResult get(KeyRange range, Consumer<GetOptions> options) {
    return Blocking.await(direct.get(range, options));
  }

  /** Writes a key and its value, both encoded in UTF-8. */
  public PutResult put(String key, String value) {
    return Blocking.await(direct.put(key, value));
  }

  /** Writes a key. */
  public PutResult put(Bytes key, Bytes value) {
    return Blocking.await(direct.put(key, value));
  }

  /** Writes a key and its value, both encoded in UTF-8, with options, such as a lease. */
  public PutResult put(String key, String value, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, options));
  }

  /**
   * Writes a key with options, such as a lease or a time to live.
   *
   * @throws IllegalArgumentException if the key is empty
   */
  public PutResult put(Bytes key, Bytes value, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, options));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes. */
  public PutResult put(String key, Bytes value) {
    return Blocking.await(direct.put(key, value));
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes. */
  public <T> PutResult put(String key, T value, Codec<T> codec) {
    return Blocking.await(direct.put(key, value, codec));
  }

  /** Writes a key with a value that {@code codec} encodes. */
  public <T> PutResult put(Bytes key, T value, Codec<T> codec) {
    return Blocking.await(direct.put(key, value, codec));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes, and with options. */
  public PutResult put(String key, Bytes value, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, options));
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes, and with options. */
  public <T> PutResult put(String key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, codec, options));
  }

  /** Writes a key with a value that {@code codec} encodes, and with options. */
  public <T> PutResult put(Bytes key, T value, Codec<T> codec, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, codec, options));
  }

  /** Deletes one key, encoded in UTF-8. Does not fail if the key does not exist. */
  public DeleteResult delete(String key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key. Does not fail if the key does not exist. */
  public DeleteResult delete(Bytes key) {
    return delete(KeyRange.key(key));
  }

  /** Deletes one key, encoded in UTF-8, with options. */
  public DeleteResult delete(String key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes one key with options. */
  public DeleteResult delete(Bytes key, Consumer<DeleteOptions> options) {
    return delete(KeyRange.key(key), options);
  }

  /** Deletes all keys in a range. */
  public DeleteResult delete(KeyRange range) {
    return Blocking.await(direct.delete(range));
  }

  /** Deletes all keys in a range with options. */
  public DeleteResult delete(KeyRange range, Consumer<DeleteOptions> options) {
    return Blocking.await(direct.delete(range, options));
  }

  /** Writes keys and values, encoded in UTF-8; see {@link #putAll(Iterable, Consumer)}. */
  public BulkResult putAll(Map<String, String> entries) {
    return putAll(entries, options -> {});
  }

  /** Writes keys and values, encoded in UTF-8; see {@link #putAll(Iterable, Consumer)}. */
  public BulkResult putAll(Map<String, String> entries, Consumer<PutOptions> options) {
    return direct.bulk().putAll(entries, Bytes::utf8, options).run();
  }

  /** Writes keys, encoded in UTF-8, with values that {@code codec} encodes. */
  public <T> BulkResult putAll(Map<String, ? extends T> entries, Codec<T> codec) {
    requireNonNull(entries, "entries");
    requireNonNull(codec, "codec");
    return direct.bulk().putAll(entries, codec::encode, options -> {}).run();
  }

  /** Writes any number of keys; see {@link #putAll(Iterable, Consumer)}. */
  public BulkResult putAll(Iterable<? extends Map.Entry<Bytes, Bytes>> entries) {
    return putAll(entries, options -> {});
  }

  /**
   * Writes any number of keys, in transactions of which a few are in flight. <b>This is not
   * atomic</b>: others see some keys before the rest, and a failure leaves some written. The keys
   * of one transaction share a revision. Each transaction has the timeout of this client.
   *
   * <p>The entries are read on this thread as they are needed, so they need not fit into memory. A
   * transaction is sent when it is full or they end. If a key is given twice, its last value wins.
   * A key that is refused, as for a missing permission or its size, does not stop the others. After
   * any other failure, no more keys are sent.
   *
   * @param options for each put, such as a lease; neither {@code prevKv} nor {@code ttl}
   * @throws BulkException if a key has failed; it says which keys are done
   */
  public BulkResult putAll(
      Iterable<? extends Map.Entry<Bytes, Bytes>> entries, Consumer<PutOptions> options) {
    return direct.bulk().putAll(entries, options).run();
  }

  /** Reads keys, encoded in UTF-8; see {@link #getAll(Iterable)}. */
  public Map<String, KeyValue> getAll(Collection<String> keys) {
    return direct.bulk().getAll(keys, Bytes::utf8).run();
  }

  /**
   * Reads any number of keys, in the way of {@link #putAll(Iterable, Consumer)}. Returns those that
   * exist, in the given order. Each read is linearizable, but <b>together they are no snapshot</b>.
   *
   * @throws BulkException if a key has failed
   */
  public Map<Bytes, KeyValue> getAll(Iterable<Bytes> keys) {
    return direct.bulk().getAll(keys, Function.identity()).run();
  }

  /** Deletes keys, encoded in UTF-8; see {@link #deleteAll(Iterable)}. */
  public BulkResult deleteAll(Collection<String> keys) {
    return direct.bulk().deleteAll(keys, Bytes::utf8).run();
  }

  /**
   * Deletes any number of keys, in the way of {@link #putAll(Iterable, Consumer)}. <b>This is not
   * atomic</b>, unlike the delete of a range. Does not fail if a key does not exist.
   *
   * @throws BulkException if a key has failed; it says which keys are done
   */
  public BulkResult deleteAll(Iterable<Bytes> keys) {
    return direct.bulk().deleteAll(keys, Function.identity()).run();
  }

  /**
   * Runs a transaction.
   *
   * @throws IllegalArgumentException if the transaction has neither comparisons nor operations
   */
  public TxnResult txn(Txn txn) {
    return Blocking.await(direct.txn(txn));
  }

  /**
   * Runs {@code code} on this thread as a serializable {@link Transaction}, and returns its result.
   * Its writes are applied together, and only if nothing that it has read has changed. Otherwise it
   * runs again, so it should have no other effects. If it throws, nothing is written, and this
   * method throws the same exception. The timeout of this client covers all runs.
   *
   * <p>The commit has the guards of this client, and is exactly once if its other writes are.
   * {@link CallSettings#isIdempotent} does not apply.
   *
   * @throws OutcomeUnknownException if the commit may have been applied; the code does not run
   *     again
   * @throws EtcdException with code {@code TOO_MANY_OPS} if code that writes has read or written
   *     more keys and ranges than the connection's {@code maxTxnOps}, less one for each guard and
   *     two for {@code exactlyOnce}
   */
  public <T extends @Nullable Object> T transact(Function<Transaction, T> code) {
    return transactWithRevision(code).value();
  }

  /** Does the same as {@link #transact}, and also returns the revision of the transaction. */
  public <T extends @Nullable Object> TransactResult<T> transactWithRevision(
      Function<Transaction, T> code) {
    return TransactCall.run(direct.transactScope(), code);
  }

  /** Writes a key if it does not exist. The key and the value are encoded in UTF-8. */
  public ConditionalPutResult putIfAbsent(String key, String value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /** Writes a key if it does not exist. */
  public ConditionalPutResult putIfAbsent(Bytes key, Bytes value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /**
   * Writes a key if it does not exist, and attaches it to {@code lease}. The key and the value are
   * encoded in UTF-8.
   */
  public ConditionalPutResult putIfAbsent(String key, String value, LeaseId lease) {
    return Blocking.await(direct.putIfAbsent(key, value, lease));
  }

  /**
   * Writes a key if it does not exist, and attaches it to {@code lease}, in one transaction. For a
   * key that only has to expire, use {@link #putIfAbsent(Bytes, Bytes, Consumer)} with a TTL.
   *
   * @param lease {@link LeaseId#NONE} for no lease
   */
  public ConditionalPutResult putIfAbsent(Bytes key, Bytes value, LeaseId lease) {
    return Blocking.await(direct.putIfAbsent(key, value, lease));
  }

  /**
   * Writes a key with options if it does not exist. The key and the value are encoded in UTF-8. See
   * {@link #putIfAbsent(Bytes, Bytes, Consumer)}.
   */
  public ConditionalPutResult putIfAbsent(String key, String value, Consumer<PutOptions> options) {
    return Blocking.await(direct.putIfAbsent(key, value, options));
  }

  /**
   * Writes a key with a TTL or a lease if the key does not exist. This is the usual way to detect
   * duplicates:
   *
   * <pre>{@code
   * Duration ttl = Duration.ofHours(1);
   * boolean isFirst = kv.putIfAbsent("seen/17", "", put -> put.ttl(ttl)).succeeded();
   * }</pre>
   *
   * <p>With {@link PutOptions#ttl}, the call first grants a lease. If the key already exists, the
   * key and its TTL stay unchanged, and the call revokes the unused lease before it returns. It
   * waits at most one second for that, and then leaves the revocation to the background. A lease
   * that cannot be revoked expires after its TTL.
   *
   * @param options may set {@link PutOptions#ttl} or {@link PutOptions#lease}
   * @throws IllegalArgumentException if the options set {@code prevKv}, {@code ignoreValue} or
   *     {@code ignoreLease}, which need an existing key
   */
  public ConditionalPutResult putIfAbsent(Bytes key, Bytes value, Consumer<PutOptions> options) {
    return Blocking.await(direct.putIfAbsent(key, value, options));
  }

  /**
   * Replaces the value of a key if the current value is {@code expected}. The key keeps its lease.
   * The key and the values are encoded in UTF-8.
   */
  public ConditionalPutResult compareAndSet(String key, String expected, String value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Replaces the value of a key if the current value is {@code expected}, in one transaction. The
   * key keeps its lease. This does not detect a value that was changed and then changed back; to
   * detect that, compare the revision.
   */
  public ConditionalPutResult compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Writes a key if its mod revision is {@code expected}. The key and the value are encoded in
   * UTF-8.
   *
   * @param expected {@link Revision#NONE} if the key must not exist
   */
  public ConditionalPutResult compareAndSet(String key, Revision expected, String value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Writes a key if its mod revision is {@code expected}, in one transaction. The key keeps its
   * lease.
   *
   * @param expected {@link Revision#NONE} if the key must not exist
   */
  public ConditionalPutResult compareAndSet(Bytes key, Revision expected, Bytes value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /** Compacts the history before {@code revision}; see {@link #compact(Revision, Consumer)}. */
  public CompactResult compact(Revision revision) {
    return Blocking.await(direct.compact(revision));
  }

  /**
   * Compacts the history before {@code revision}: older revisions can no longer be read or watched.
   * The current keys and values are not affected. The call fails with {@code COMPACTED} if the
   * history was already compacted at this revision or a later one.
   *
   * @throws IllegalArgumentException if the revision is {@link Revision#NONE}
   */
  public CompactResult compact(Revision revision, Consumer<CompactOptions> options) {
    return Blocking.await(direct.compact(revision, options));
  }

  /** Reads a large range page by page; see {@link #scan(KeyRange, Consumer)}. */
  public Scan scan(KeyRange range) {
    return scan(range, options -> {});
  }

  /**
   * Reads a large range page by page. All pages are read at the same revision: the one in {@code
   * options} or, by default, the newest one. This method reads the first page. Each page is a
   * separate call with its own timeout.
   */
  public Scan scan(KeyRange range, Consumer<ScanOptions> options) {
    return new Scan(Blocking.await(direct.scan(range, options)));
  }

  /**
   * Lists the direct children of a prefix, like the entries of a directory. For the keys {@code
   * app/name}, {@code app/db/host} and {@code app/db/port}, this example returns {@code ["db/",
   * "name"]}:
   *
   * <pre>{@code
   * List<String> names = kv.children("app/");
   * }</pre>
   *
   * <p>The names are relative to the prefix, in key order, and all from one revision. A child that
   * has keys under it ends with a slash. If {@code app/db} is also a key itself, the list contains
   * both {@code db} and {@code db/}. A key that equals the prefix is not listed.
   *
   * <p>The client reads no values, and skips over the keys under each child. The amount of data
   * that it receives therefore depends on the number of children, and not on the number of keys
   * under them. The listing may need several requests, which share one call timeout. It needs the
   * permission to read the whole prefix.
   *
   * @param prefix normally ends with a slash, because none is added: {@code children("app")}
   *     returns {@code ["/"]} for the keys above. The empty prefix lists the top level.
   * @return an immutable list, which is empty if the prefix has no children
   * @throws EtcdException with code {@code UNDECODABLE} if the name of a child is not valid UTF-8.
   *     Use {@link #scan(KeyRange, Consumer)} to read such keys.
   */
  public List<String> children(String prefix) {
    return Blocking.await(direct.children(prefix));
  }

  /** Watches one key, encoded in UTF-8; see {@link #watch(Bytes, WatchListener)}. */
  public Watch watch(String key, WatchListener listener) {
    return watch(KeyRange.key(key), listener);
  }

  /**
   * Notifies {@code listener} of every change to one key from now on. The key does not have to
   * exist yet. Keys that merely begin with {@code key} are not watched; use {@link
   * KeyRange#prefix(Bytes)} for that. See {@link #watch(KeyRange, Consumer, WatchListener)} for the
   * details.
   */
  public Watch watch(Bytes key, WatchListener listener) {
    return watch(KeyRange.key(key), listener);
  }

  /** Watches one key, encoded in UTF-8, with options; see {@link #watch(Bytes, WatchListener)}. */
  public Watch watch(String key, Consumer<WatchOptions> options, WatchListener listener) {
    return watch(KeyRange.key(key), options, listener);
  }

  /** Watches one key with options; see {@link #watch(Bytes, WatchListener)}. */
  public Watch watch(Bytes key, Consumer<WatchOptions> options, WatchListener listener) {
    return watch(KeyRange.key(key), options, listener);
  }

  /** Watches a range from now on; see {@link #watch(KeyRange, Consumer, WatchListener)}. */
  public Watch watch(KeyRange range, WatchListener listener) {
    return watch(range, options -> {}, listener);
  }

  /**
   * Notifies {@code listener} of every change in a range. The watch starts at the revision in
   * {@code options} or, by default, now: it delivers all writes that are made after this method
   * returns. If the connection to an endpoint breaks, the watch resumes on another one, and it
   * delivers each change exactly once; see {@link Watch}. It leaves out the slots of exactly-once
   * writes, unless the range lies inside the connection's {@code slotPrefix}.
   *
   * <p>Blocks until a server has created the watch. The listener may be called before this method
   * returns. The watch does not keep the JVM running: all threads of the client are daemon threads.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if that takes longer than the timeout
   *     of this client, or with another code if the server refuses the watch
   */
  public Watch watch(KeyRange range, Consumer<WatchOptions> options, WatchListener listener) {
    return Blocking.await(direct.watch(range, options, listener));
  }

  /** Watches a range from now on; see {@link #watchIterator(KeyRange, Consumer)}. */
  public WatchIterator watchIterator(KeyRange range) {
    return watchIterator(range, options -> {});
  }

  /**
   * Watches a range and returns the changes as an iterator, for a thread that blocks until the next
   * ones. Otherwise it works like {@link #watch(KeyRange, Consumer, WatchListener)}. The caller
   * closes the iterator.
   *
   * @throws EtcdException as for the method with a listener
   */
  public WatchIterator watchIterator(KeyRange range, Consumer<WatchOptions> options) {
    requireNonNull(range, "range");
    requireNonNull(options, "options");
    WatchOptions chosen = WatchOptions.of(options);
    return calls.observeBlocking(
        "watch", steps -> WatchHandle.iterate(steps, namespace, range, chosen));
  }

  /** Publishes the changes of a range; see {@link #watchPublisher(KeyRange, Consumer)}. */
  public Flow.Publisher<WatchBatch> watchPublisher(KeyRange range) {
    return watchPublisher(range, options -> {});
  }

  /**
   * Returns a publisher of the changes in a range. Each subscriber gets a watch of its own, which
   * works like {@link #watch(KeyRange, Consumer, WatchListener)} until the subscription is
   * cancelled. Neither this method nor {@code subscribe} blocks.
   *
   * <p>By default a watch begins when a server has created it, which may be after {@code
   * onSubscribe}. To miss no write, set {@link WatchOptions#currentFirst()} or a start revision.
   *
   * <p>Demand is counted in batches. A subscriber without demand holds no thread: batches wait in
   * the watch's buffer and, when that is full, on the server. Subscribers are called on the
   * executor of this client. If one throws, that is logged, and its subscription is cancelled.
   *
   * <p>The publisher never completes. {@code onError} receives an {@link EtcdException} if the
   * watch is refused or not created within the timeout of this client. If the watch ends later, as
   * when the connection is closed, it receives a {@link
   * dev.rondo.etcd.kv.watch.WatchEndedException} after the buffered batches.
   */
  public Flow.Publisher<WatchBatch> watchPublisher(KeyRange range, Consumer<WatchOptions> options) {
    return direct.watchPublisher(range, options);
  }

  /**
   * Returns a view of the keys under a prefix, whose values {@code codec} converts. It has the
   * settings, the namespace and the guards of this client. Making it costs no request.
   *
   * @param prefix not empty; no separator is added, so it should end with one, such as {@code /}
   */
  public <T> TypedKv<T> typed(String prefix, Codec<T> codec) {
    return new TypedKv<>(this, direct().typedKeys(prefix, codec));
  }

  /**
   * Returns a client for the keys under a prefix, encoded in UTF-8; see {@link #namespace(Bytes)}.
   * End the prefix with a separator, such as {@code /}: the namespace {@code tenant-7} also reads
   * and deletes the keys of {@code tenant-70}.
   */
  public KvClient namespace(String prefix) {
    return namespace(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /**
   * Returns a client for the keys that begin with {@code prefix}. The client adds the prefix to
   * keys and ranges in requests, including those of transactions and watches, and removes it from
   * keys in responses. Ranges cannot reach keys outside the namespace: {@link KeyRange#all} and
   * {@link KeyRange#from} end at its last key. The namespace of a namespace has both prefixes.
   *
   * <p>The key that equals the prefix is not part of the namespace, because its name would be
   * empty. {@link #compact} still affects the whole cluster.
   *
   * @param prefix at least one byte; no separator is added, so the prefix should end with one. If
   *     it ends with a letter or digit, the first delete of a range that may include keys of a
   *     longer prefix logs a warning
   */
  public KvClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new KvClient(calls, namespace.nested(prefix), guards);
  }

  /**
   * Returns a client whose writes are applied only while all {@code conditions} hold. Each write is
   * a transaction with them, so nothing can change in between. If a condition does not hold, the
   * write is not applied, and fails with {@code GUARD_FAILED}. Reads are not affected.
   *
   * <pre>{@code
   * KvClient asOwner = kv.guardedBy(Compare.value("owner").isEqualTo("me"));
   * asOwner.put("orders/17", "paid");
   * }</pre>
   *
   * <p>The conditions are added to those of this client. {@link #compact} is not supported.
   *
   * <p>By default, etcd allows a transaction 128 comparisons, and 128 operations in each branch.
   * Each condition lowers these limits by one: with one condition, 127 operations in each branch
   * succeed, and 128 in either fail with {@code TOO_MANY_OPS}. A transaction with neither
   * comparisons nor nested transactions keeps all 128 operations. If the server's {@code
   * --max-txn-ops} is below 128, the operations of {@code orElse} share that limit with those of
   * {@code then}, and with the comparisons.
   */
  public KvClient guardedBy(Compare... conditions) {
    return new KvClient(
        calls, namespace, guards.and(new Requests(calls, namespace).compares(conditions)));
  }

  /**
   * Returns whether a write has failed with {@code GUARD_FAILED}: one of this client, or of another
   * that comes from the same last call of {@link #guardedBy}. So whoever hands out a guarded client
   * can learn what its users have seen.
   */
  public boolean hasGuardFailed() {
    return guards.hasFailed().get();
  }

  /** Keeps a local copy of a range; see {@link #cache(KeyRange, Consumer)}. */
  public KeyCache cache(KeyRange range) {
    return cache(range, options -> {});
  }

  /**
   * Keeps a local copy of a range, which is read without calls to the cluster; see {@link
   * KeyCache}. Blocks until the whole range has been read and is watched. The caller closes the
   * cache. Like a watch, it leaves out the slots of exactly-once writes.
   *
   * @param options sets the maximum size of the cache
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if that takes longer than the timeout
   *     of this client, which covers all pages together, or with another code if a server refuses
   *     it
   * @throws dev.rondo.etcd.kv.cache.CacheEndedException if the range exceeds the maximum size
   */
  public KeyCache cache(KeyRange range, Consumer<CacheOptions> options) {
    return Blocking.await(direct.cache(range, options));
  }

  AsyncKvClient direct() {
    return direct;
  }

  /**
   * Returns the status of all open watches of the connection, for monitoring. That includes the
   * watches of other namespaces, and those behind caches, locks, elections and groups. Makes no
   * call and does not block.
   *
   * @return an immutable snapshot, the oldest watch first
   */
  public List<WatchStatus> watches() {
    return WatchRegistry.of(calls).list();
  }

  /**
   * Returns the status of all open caches of the connection, in any namespace, for monitoring.
   * Makes no call and does not block.
   *
   * @return an immutable snapshot, the oldest cache first
   */
  public List<CacheStatus> caches() {
    return CacheRegistry.of(calls).list();
  }

  /** Returns the namespace, the number of guards and the call settings. */
  @Override
  public String toString() {
    return "KvClient[namespace=%s, guards=%s, settings=%s]"
        .formatted(namespace, guards.compares().size(), calls.settings());
  }
}
