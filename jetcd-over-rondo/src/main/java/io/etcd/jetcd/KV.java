package io.etcd.jetcd;

import io.etcd.jetcd.kv.CompactResponse;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.TxnOption;
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * The key-value client, which reads, writes and deletes keys, and runs transactions. Thread-safe.
 *
 * <pre>{@code
 * KV kv = client.getKVClient();
 * ByteSequence key = ByteSequence.from("orders/17", UTF_8);
 * kv.put(key, ByteSequence.from("paid", UTF_8)).get();
 * List<KeyValue> found = kv.get(key).get().getKvs();
 * }</pre>
 *
 * <p>If a call fails, its future fails with gRPC's {@code StatusRuntimeException}. If a failed
 * write may nevertheless have been applied, Rondo's {@code OutcomeUnknownException} is among the
 * causes. Cancelling a future cancels its call, and a cancelled write may or may not be applied.
 */
public interface KV extends CloseableClient {
  /** Reads a key. */
  CompletableFuture<GetResponse> get(ByteSequence key);

  /** Reads a key or a range. */
  CompletableFuture<GetResponse> get(ByteSequence key, GetOption option);

  /** Writes a key. */
  CompletableFuture<PutResponse> put(ByteSequence key, ByteSequence value);

  /** Writes a key with options. */
  CompletableFuture<PutResponse> put(ByteSequence key, ByteSequence value, PutOption option);

  /** Deletes a key. */
  CompletableFuture<DeleteResponse> delete(ByteSequence key);

  /** Deletes a key or a range. */
  CompletableFuture<DeleteResponse> delete(ByteSequence key, DeleteOption option);

  /** Compacts etcd's history, which discards the revisions before {@code revision}. */
  CompletableFuture<CompactResponse> compact(long revision);

  /**
   * Compacts etcd's history, which discards the revisions before {@code revision}. No timeout
   * applies to a {@linkplain CompactOption#isPhysical physical} compaction.
   */
  CompletableFuture<CompactResponse> compact(long revision, CompactOption option);

  /** Returns an empty transaction. Nothing is sent until you call {@link Txn#commit}. */
  Txn txn();

  /**
   * Returns an empty transaction with the given options. Nothing is sent until you call {@link
   * Txn#commit}.
   */
  Txn txn(TxnOption option);
}
