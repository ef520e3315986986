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
import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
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
 * The blocking client for etcd's key-value API: gets, puts, deletes, transactions, watches and
 * caches. Get an instance from {@code etcd.kv()}, or create one with {@link #over}. Thread-safe.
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
 * <p>Every method that contacts etcd throws an {@link EtcdException} if the call fails.
 * Interrupting the calling thread cancels the call. An empty key causes an {@link
 * IllegalArgumentException}.
 *
 * <h2>Retries</h2>
 *
 * <p>If a member fails, the client retries a read on other members until the call's timeout
 * expires, which is after 10 seconds by default. You do not need a retry loop around reads.
 *
 * <p>By default, the client retries a write only if etcd has certainly not applied it. If the write
 * was sent but no definite answer arrived, the call throws an {@link OutcomeUnknownException}: etcd
 * may have applied the write, or may still apply it.
 *
 * <p><b>To have the client retry writes safely, turn on {@code exactlyOnce} before you make
 * them.</b> The client then retries puts, deletes and transactions as it does reads, and etcd still
 * applies each of them at most once. Use {@code Etcd.builder().exactlyOnce()} for all writes, or
 * {@code kv.with(call -> call.exactlyOnce(true))} for some of them. Each exactly-once write also
 * updates a small helper key, called a <em>slot</em>, from which a retry can tell whether an
 * earlier attempt was applied. Behind an L7 proxy such as nginx or Envoy, writes are exactly-once
 * by default. See {@link CallSettings.Builder#exactlyOnce}.
 *
 * <p>{@code kv.with(call -> call.idempotent(true))} also makes the client retry writes, but etcd
 * may then apply a write twice. See {@link CallSettings#isIdempotent}.
 *
 * <h2>If the outcome is unknown</h2>
 *
 * <p>Even an exactly-once write can throw an {@code OutcomeUnknownException} in rare cases, for
 * example if the cluster has no quorum until the timeout. <b>If you catch this exception and send
 * the write again, etcd may apply the write twice, even with {@code exactlyOnce}.</b> That setting
 * covers only the client's own retries within one call, and a second call is a new write.
 *
 * <p>If a duplicate is harmless, you can send the write again. If it is not, follow these steps:
 *
 * <ol>
 *   <li>If the exception is a {@link dev.rondo.etcd.api.ResultLostException}, the write has been
 *       applied. Do not repeat it.
 *   <li>For any other {@code OutcomeUnknownException}, read the key. If you find your write, it has
 *       been applied. This check works only if you can recognize your write, for example by a
 *       unique ID in the value, and if nobody has overwritten it since.
 *   <li>If the write has not been applied, check {@link OutcomeUnknownException#mayStillBeApplied},
 *       which depends only on the error code. If it returns false (for {@code SLOT_LOST}), you can
 *       send the write again. If it returns true, etcd may apply the write after your read, so
 *       report the outcome as unknown.
 * </ol>
 */
public class KvClient {
  private final Calls calls;
  private final Namespace namespace;
  private final Guards guards;
  // Its futures complete on I/O threads, so they must only be passed to Blocking.await.
  private final AsyncKvClient direct;
  private final AsyncKvClient async;

  KvClient(Calls calls, Namespace namespace, Guards guards) {
    this.calls = calls;
    this.namespace = namespace;
    this.guards = guards;
    this.direct = new AsyncKvClient(calls, namespace, guards);
    this.async = new AsyncKvClient(calls.async(), namespace, guards);
  }

  /**
   * Returns a client that uses {@code connection}. The client does not need to be closed, but the
   * caller remains responsible for closing the connection.
   */
  public static KvClient over(Connection connection) {
    return new KvClient(Calls.over(connection), Namespace.ROOT, Guards.NONE);
  }

  /**
   * Returns a copy of this client with some call settings changed, as in {@code kv.with(call ->
   * call.timeout(Duration.ofSeconds(3)))}. Settings that {@code changes} does not set keep their
   * current values. This client itself is not modified.
   */
  public KvClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client in which {@code settings} replaces all call settings. This client
   * itself is not modified.
   */
  public KvClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new KvClient(calls.with(settings), namespace, guards);
  }

  /** Returns the call settings of this client. */
  public CallSettings settings() {
    return calls.settings();
  }

  /**
   * Returns the executor on which this client calls listeners. Tasks run on the executor from the
   * {@link #settings} or, by default, on the connection's executor.
   *
   * <p>The returned executor never rejects a task, and never runs a task on the thread that
   * submitted it. If your own executor rejects a task or would run it directly, the task runs on
   * one of the client's threads instead.
   */
  public Executor executor() {
    return calls.executor();
  }

  /**
   * Returns the asynchronous form of this client, whose methods return futures. It has the same
   * call settings, namespace and guards.
   */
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
   * @throws IllegalArgumentException if the options set {@code countOnly}
   */
  public Optional<KeyValue> get(Bytes key, Consumer<GetOptions> options) {
    return Blocking.await(direct.get(key, options));
  }

  /** Reads one key, encoded in UTF-8; see {@link #getWithHeader(Bytes)}. */
  public GetResult getWithHeader(String key) {
    return Blocking.await(direct.getWithHeader(key));
  }

  /**
   * Reads one key like {@link #get(Bytes)}, and also returns the response header. The header
   * contains the store's revision at the time of the read, even if the key does not exist. Start a
   * watch at the next revision to receive all later changes.
   */
  public GetResult getWithHeader(Bytes key) {
    return Blocking.await(direct.getWithHeader(key));
  }

  /**
   * Reads all keys in a range with a single request. For a large range, use {@link
   * #scan(KeyRange)}, which reads page by page.
   */
  public RangeResult get(KeyRange range) {
    return Blocking.await(direct.get(range));
  }

  /**
   * Reads a range with options, such as a sort order, or {@link GetOptions#limit} and {@link
   * GetOptions#after(Bytes)} for pagination.
   */
  public RangeResult get(KeyRange range, Consumer<GetOptions> options) {
    return Blocking.await(direct.get(range, options));
  }

  /** Writes a key and its value, both encoded in UTF-8. */
  public PutResult put(String key, String value) {
    return Blocking.await(direct.put(key, value));
  }

  /**
   * Creates or overwrites a key. If the key was attached to a lease, it is detached, and so no
   * longer expires.
   */
  public PutResult put(Bytes key, Bytes value) {
    return Blocking.await(direct.put(key, value));
  }

  /** Writes a key and its value, both encoded in UTF-8, with options, such as a lease. */
  public PutResult put(String key, String value, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, options));
  }

  /**
   * Writes a key with options, such as a lease or a time to live (TTL).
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

  /** Deletes all keys in a range atomically. */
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

  /**
   * Writes keys, encoded in UTF-8, with values that {@code codec} encodes; see {@link
   * #putAll(Iterable, Consumer)}.
   */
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
   * Writes any number of keys. The client splits the entries into transactions, and keeps a few of
   * them in flight at a time. The keys in one transaction share a revision, and the timeout applies
   * to each transaction separately.
   *
   * <p><b>This operation is not atomic.</b> Other clients can see some of the keys before the rest
   * have been written, and after a failure some keys may remain written.
   *
   * <p>The client iterates over {@code entries} gradually, on the calling thread, so they do not
   * all have to fit into memory. It sends a transaction when the transaction is full or there are
   * no more entries. If a key occurs twice, its last value wins.
   *
   * <p>If an individual key is rejected, for example because a permission is missing or the value
   * is too large, the client still writes the other keys, including those in the same transaction.
   * After any other failure, it sends no more keys.
   *
   * @param options the options for every put, such as a lease; {@code prevKv} and {@code ttl} are
   *     not allowed
   * @throws BulkException if the write failed for any key; the exception reports which keys were
   *     written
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
   * Reads any number of keys. The client splits them into transactions, as {@link #putAll(Iterable,
   * Consumer)} does. Each read is linearizable, but <b>the result is not a consistent snapshot</b>,
   * because different keys may be read at different revisions.
   *
   * @return the keys that exist, with their values, in the order in which they were given
   * @throws BulkException if the read failed for any key
   */
  public Map<Bytes, KeyValue> getAll(Iterable<Bytes> keys) {
    return direct.bulk().getAll(keys, Function.identity()).run();
  }

  /** Deletes keys, encoded in UTF-8; see {@link #deleteAll(Iterable)}. */
  public BulkResult deleteAll(Collection<String> keys) {
    return direct.bulk().deleteAll(keys, Bytes::utf8).run();
  }

  /**
   * Deletes any number of keys. The client splits them into transactions, as {@link
   * #putAll(Iterable, Consumer)} does. Unlike a range delete, <b>this operation is not atomic</b>.
   * It does not fail if a key does not exist.
   *
   * @throws BulkException if the delete failed for any key; the exception reports which keys were
   *     deleted
   */
  public BulkResult deleteAll(Iterable<Bytes> keys) {
    return direct.bulk().deleteAll(keys, Function.identity()).run();
  }

  /**
   * Runs one of etcd's if-then-else transactions; see {@link Txn}. If a comparison does not hold,
   * this method does not throw, so check {@link TxnResult#succeeded}. If what you write depends on
   * what you read, use {@link #transact} instead.
   *
   * @throws IllegalArgumentException if the transaction has neither comparisons nor operations
   */
  public TxnResult txn(Txn txn) {
    return Blocking.await(direct.txn(txn));
  }

  /**
   * Runs {@code code} as one atomic transaction, and returns its result. Use this method for
   * read-modify-write operations. The code runs on the calling thread, and reads and writes keys
   * through the {@link Transaction} that it receives. The isolation level is serializable:
   * transactions behave as if they ran one after another.
   *
   * <p>When the code returns, the client commits all its writes together, unless something that the
   * code read has changed in the meantime. After such a conflict, the client runs the code again,
   * <b>so the code should have no other side effects</b>. If the code throws an exception, nothing
   * is written, and this method throws the same exception. The call timeout covers all runs
   * together.
   *
   * <p>This client's {@linkplain #guardedBy guards} and its {@code exactlyOnce} setting apply to
   * the commit. The setting {@link CallSettings#isIdempotent idempotent} has no effect on the
   * commit.
   *
   * @throws OutcomeUnknownException if the client cannot tell whether the commit was applied; the
   *     code is not run again
   * @throws EtcdException with code {@code TOO_MANY_OPS} if your function has read or written too
   *     much for one commit. The commit needs one comparison for each key and each range that was
   *     read, so reading a range of 1,000 keys needs 1,001. The limit for the comparisons, and
   *     separately for the writes, is the connection's {@code maxTxnOps}, minus one for each guard,
   *     and minus two with {@code exactlyOnce}. A run that writes nothing has no commit, so it may
   *     read any number of keys.
   */
  public <T extends @Nullable Object> T transact(Function<Transaction, T> code) {
    return transactWithRevision(code).value();
  }

  /**
   * Runs {@code code} like {@link #transact}, and returns the transaction's revision together with
   * the code's result.
   */
  public <T extends @Nullable Object> TransactResult<T> transactWithRevision(
      Function<Transaction, T> code) {
    return TransactCall.run(direct.transactScope(), code);
  }

  /** Writes a key if it does not exist. The key and the value are encoded in UTF-8. */
  public ConditionalPutResult putIfAbsent(String key, String value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /**
   * Writes a key if it does not exist. If the key already exists, the call does not fail, so check
   * {@link ConditionalPutResult#succeeded}.
   */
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
   * Writes a key if it does not exist, and attaches it to {@code lease}. The check and the write
   * are atomic. If you only need the key to expire, use {@link #putIfAbsent(Bytes, Bytes,
   * Consumer)} with a TTL instead.
   *
   * @param lease the lease for the new key, or {@link LeaseId#NONE} for no lease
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
   * key and its TTL stay unchanged, and the client revokes the unused lease. The call waits up to
   * one second for the revocation. A slower revocation continues in the background. A lease that
   * cannot be revoked expires after its TTL. If the call is cancelled or has an unknown outcome, it
   * may have written the key, so the client does not revoke the lease.
   *
   * @param options may set either {@link PutOptions#ttl} or {@link PutOptions#lease}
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
   * Atomically replaces the value of a key if the current value is {@code expected}. The key keeps
   * its lease. If the key has another value or does not exist, the call does not fail, so check
   * {@link ConditionalPutResult#succeeded}.
   *
   * <p>This method does not detect a value that was changed and then changed back. To detect that,
   * use {@link #compareAndSet(Bytes, Revision, Bytes)}.
   */
  public ConditionalPutResult compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Writes a key if its mod revision is {@code expected}; see {@link #compareAndSet(Bytes,
   * Revision, Bytes)}. The key and the value are encoded in UTF-8.
   *
   * @param expected the mod revision that you have read, or {@link Revision#NONE} if the key must
   *     not exist
   */
  public ConditionalPutResult compareAndSet(String key, Revision expected, String value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Atomically writes a key if its mod revision (the revision of its last change) is {@code
   * expected}. The key keeps its lease. If the mod revision is different, the call does not fail,
   * so check {@link ConditionalPutResult#succeeded}.
   *
   * @param expected the mod revision that you have read, or {@link Revision#NONE} if the key must
   *     not exist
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
   * @throws UnsupportedOperationException if this client has {@linkplain #guardedBy guards}
   */
  public CompactResult compact(Revision revision, Consumer<CompactOptions> options) {
    return Blocking.await(direct.compact(revision, options));
  }

  /** Reads a large range page by page; see {@link #scan(KeyRange, Consumer)}. */
  public Scan scan(KeyRange range) {
    return scan(range, options -> {});
  }

  /**
   * Reads a large range page by page. This method reads the first page, and the returned {@link
   * Scan} reads the other pages as you iterate over it. Each page is a separate call with its own
   * timeout.
   *
   * <p>All pages are read at the same revision, so they form a consistent snapshot. By default,
   * that is the newest revision at the start of the scan.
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
   * <p>The client reads no values. To find a child, it fetches the first keys under that child, and
   * skips the rest. The amount of data is therefore limited by the number of children, however many
   * keys are under them. The listing may need several requests, each of which has the full call
   * timeout. If its revision is compacted meanwhile, the listing starts again, up to three times.
   * The user needs the permission to read the whole prefix.
   *
   * @param prefix should end with a slash, because the client does not add one. With the prefix
   *     {@code app}, the rest of the key {@code app/name} is {@code /name}, so the child is listed
   *     as {@code /}. The empty prefix lists the top level.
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
   * Notifies {@code listener} of every change in a range. By default, the watch starts at the
   * current revision, so it delivers all writes that are made after this method returns. You can
   * set another start revision in {@code options}. If the connection to a member breaks, the watch
   * resumes on another member, without losing or repeating a change; see {@link Watch}.
   *
   * <p>The watch skips slots, the helper keys of exactly-once writes. To watch the slots
   * themselves, use a range that lies entirely inside the connection's {@code slotPrefix}.
   *
   * <p>This method blocks until etcd has created the watch. The listener may be called before this
   * method returns. A watch does not keep the JVM running, because all of the client's threads are
   * daemon threads.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the watch is not created within
   *     the call timeout, or with another code if etcd rejects the watch
   */
  public Watch watch(KeyRange range, Consumer<WatchOptions> options, WatchListener listener) {
    return Blocking.await(direct.watch(range, options, listener));
  }

  /** Watches a range from now on; see {@link #watchIterator(KeyRange, Consumer)}. */
  public WatchIterator watchIterator(KeyRange range) {
    return watchIterator(range, options -> {});
  }

  /**
   * Watches a range, and returns the changes as a blocking iterator instead of passing them to a
   * listener. In all other respects, the watch works like {@link #watch(KeyRange, Consumer,
   * WatchListener)}. Close the iterator when you no longer need it.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the watch is not created within
   *     the call timeout, or with another code if etcd rejects the watch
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
   * Returns a reactive-streams publisher of the changes in a range. Each subscriber gets its own
   * watch, which works like {@link #watch(KeyRange, Consumer, WatchListener)} until the
   * subscription is cancelled. Neither this method nor {@code subscribe} blocks.
   *
   * <p>By default, a subscriber receives only the changes that are made after etcd has created its
   * watch. {@code onSubscribe} may be called earlier, so a write that you make right after {@code
   * onSubscribe} can be missed. To make sure that you miss no write, set {@link
   * WatchOptions#currentFirst()} or a start revision.
   *
   * <p>Demand is counted in batches, not in events. While a subscriber has no demand, no thread is
   * blocked: batches wait in the watch's buffer and, once that is full, on the server. Subscribers
   * are called on this client's executor. If a subscriber throws an exception, the client logs the
   * exception and cancels the subscription.
   *
   * <p>The publisher never calls {@code onComplete}. If etcd rejects the watch, or the watch is not
   * created within the call timeout, {@code onError} receives an {@link EtcdException}. If the
   * watch ends later, for example because the connection is closed, the subscriber first gets the
   * buffered batches, and then {@code onError} receives a {@link
   * dev.rondo.etcd.kv.watch.WatchEndedException}.
   */
  public Flow.Publisher<WatchBatch> watchPublisher(KeyRange range, Consumer<WatchOptions> options) {
    return direct.watchPublisher(range, options);
  }

  /**
   * Returns a typed view of the keys under a prefix, which uses {@code codec} to encode and decode
   * their values. The view has this client's call settings, namespace and guards. Creating a view
   * does not contact etcd.
   *
   * @param prefix must not be empty. It should end with a separator such as {@code /}, because the
   *     client does not add one.
   */
  public <T> TypedKv<T> typed(String prefix, Codec<T> codec) {
    return new TypedKv<>(this, direct().typedKeys(prefix, codec));
  }

  /**
   * Returns a client for the keys under a prefix, encoded in UTF-8; see {@link #namespace(Bytes)}.
   *
   * @throws IllegalArgumentException if the prefix is empty, or ends with a letter or a digit. End
   *     it with a separator such as {@code /}.
   */
  public KvClient namespace(String prefix) {
    return namespace(Namespace.checkedPrefix(prefix));
  }

  /**
   * Returns a client for the keys that begin with {@code prefix}. The returned client adds the
   * prefix to every key and range that it sends, including those in transactions and watches, and
   * removes the prefix from every key in a result. If you nest one namespace inside another, both
   * prefixes apply.
   *
   * <p>A range cannot reach keys outside the namespace: even {@link KeyRange#all} and {@link
   * KeyRange#from} stop at the end of the namespace. The key that equals the prefix is not part of
   * the namespace, because its name would be empty. {@link #compact} still affects the whole
   * cluster.
   *
   * @param prefix must not be empty. Unlike {@link #namespace(String)}, this method accepts a
   *     prefix without a separator, such as an ID of fixed length. Make sure that no prefix begins
   *     with another one, because {@code tenant-7} contains all keys of {@code tenant-70}.
   */
  public KvClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new KvClient(calls, namespace.nested(prefix), guards);
  }

  /**
   * Returns a client whose writes are applied only if all {@code conditions} hold. These conditions
   * are called <em>guards</em>. The client sends each write as a transaction that includes the
   * guards, so the check and the write are atomic. If a guard does not hold, the write is not
   * applied, and fails with {@code GUARD_FAILED}. Reads are not affected.
   *
   * <pre>{@code
   * KvClient asOwner = kv.guardedBy(Compare.value("owner").isEqualTo("me"));
   * asOwner.put("orders/17", "paid");
   * }</pre>
   *
   * <p>If this client already has guards, the returned client has both the old and the new ones. A
   * guarded client does not support {@link #compact}. The keys in {@code conditions} are relative
   * to this client's namespace, and a later call of {@code namespace} does not change which keys
   * they refer to.
   *
   * <p>Guards count towards etcd's limit on the size of a transaction, which by default is 128
   * comparisons, and 128 operations in each branch. Each guard lowers these limits by one. For
   * example, with one guard each branch may have 127 operations, and a branch with 128 fails with
   * {@code TOO_MANY_OPS}. There is one exception: a {@link Txn} without comparisons or nested
   * transactions may still have 128 operations, because the guards simply become its comparisons.
   * This exception does not apply to {@link #transact}.
   *
   * <p>If etcd's {@code --max-txn-ops} is lower than 128, pass that value to {@code
   * Etcd.builder().maxTxnOps(...)}. The client needs the real limit to choose how it adds the
   * guards. If it assumes a higher limit, a guarded transaction can fail with {@code TOO_MANY_OPS}
   * although each branch is small enough.
   */
  public KvClient guardedBy(Compare... conditions) {
    return new KvClient(
        calls, namespace, guards.and(new Requests(calls, namespace).compares(conditions)));
  }

  /**
   * Returns a client whose writes are applied only while a lock key with this create revision
   * exists. After a write with an unknown outcome, the client rewrites the lock key before its next
   * write, so that the earlier write cannot be applied afterwards.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public KvClient guardedByLock(Bytes key, Revision created) {
    return new KvClient(
        calls, namespace, guards.andLock(Wire.bytes(namespace.addPrefix(key)), created.value()));
  }

  /**
   * Returns whether any write has failed with {@code GUARD_FAILED}. If you pass a guarded client to
   * other code, this tells you whether that code has run into a failed guard.
   *
   * <p>The flag is shared by the client that {@link #guardedBy} returned and by all clients that
   * are derived from it with {@code with}, {@code namespace} or {@code async}. Another call of
   * {@code guardedBy} returns a client with a new flag.
   */
  public boolean hasGuardFailed() {
    return guards.hasFailed().get();
  }

  /** Opens a local cache of a range; see {@link #cache(KeyRange, Consumer)}. */
  public KeyCache cache(KeyRange range) {
    return cache(range, options -> {});
  }

  /**
   * Opens a local cache of a range. A watch keeps the cache up to date, so you can read the keys
   * without contacting etcd; see {@link KeyCache}. This method blocks until the whole range has
   * been loaded and is being watched, unless you set {@link CacheOptions#keepTrying()}. Close the
   * cache when you no longer need it.
   *
   * <p>Like a watch, the cache skips the helper keys of exactly-once writes.
   *
   * @param options sets the maximum size of the cache, and whether to open it without waiting for
   *     etcd
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the cache is not ready within the
   *     call timeout, which starts again with each full page of 400 keys, or with another code if
   *     etcd rejects the read or the watch
   * @throws dev.rondo.etcd.kv.cache.CacheEndedException if the range exceeds the maximum size
   */
  public KeyCache cache(KeyRange range, Consumer<CacheOptions> options) {
    return Blocking.await(direct.cache(range, options));
  }

  AsyncKvClient direct() {
    return direct;
  }

  /**
   * Returns the status of all open watches on this client's connection, for monitoring. The list
   * includes watches in other namespaces, and the watches that caches, locks, leader elections and
   * groups use internally. This method does not contact etcd and does not block.
   *
   * @return an immutable snapshot, with the oldest watch first
   */
  public List<WatchStatus> watches() {
    return WatchRegistry.of(calls).list();
  }

  /**
   * Returns the status of all open caches on this client's connection, for monitoring. The list
   * includes caches in other namespaces. This method does not contact etcd and does not block.
   *
   * @return an immutable snapshot, with the oldest cache first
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
