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

/** Reads and writes keys. Calls fail with gRPC's {@code StatusRuntimeException}. */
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

  /** Discards the history before {@code revision}. */
  CompletableFuture<CompactResponse> compact(long revision);

  /** Discards the history before {@code revision}. A physical compaction has no timeout. */
  CompletableFuture<CompactResponse> compact(long revision, CompactOption option);

  /** Begins a transaction. */
  Txn txn();

  /** Begins a transaction with options. */
  Txn txn(TxnOption option);
}
