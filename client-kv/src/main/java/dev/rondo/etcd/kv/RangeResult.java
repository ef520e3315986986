package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.List;

/**
 * The result of reading a range.
 *
 * @param header the response header
 * @param kvs the keys with their values; at most as many as the {@linkplain GetOptions#limit limit}
 *     allows
 * @param count the total number of keys in the range, ignoring the limit and any revision filters
 * @param more whether some keys were left out because of the limit
 */
public record RangeResult(ResponseHeader header, List<KeyValue> kvs, long count, boolean more)
    implements OpResult {
  /** Creates a result with an immutable copy of the list. */
  public RangeResult {
    kvs = List.copyOf(kvs);
  }
}
