package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.List;

/**
 * The result of deleting keys.
 *
 * @param header the response header
 * @param deleted the number of deleted keys
 * @param previous the deleted keys with their values; empty unless {@link DeleteOptions#prevKv()}
 *     was set
 */
public record DeleteResult(ResponseHeader header, long deleted, List<KeyValue> previous)
    implements OpResult {
  /** Creates a result with an immutable copy of the list. */
  public DeleteResult {
    previous = List.copyOf(previous);
  }
}
