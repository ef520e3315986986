package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.AsyncKvClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives a {@link QueueMirror} access to a queue in etcd.
 *
 * @param kv completes its futures and calls its listeners in the task loop
 * @param reader reads all contenders, and completes its future in the task loop
 * @param isContender tells a contender's key from other keys under the lock's name
 */
public record QueueSource(
    AsyncKvClient kv,
    Supplier<CompletableFuture<Contenders>> reader,
    Predicate<KeyValue> isContender) {
  /** The contenders at one revision, oldest first. */
  public record Contenders(List<KeyValue> keys, Revision revision) {}
}
