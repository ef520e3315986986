package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code KV.get}. */
public class GetResponse extends AbstractResponse<io.etcd.jetcd.api.RangeResponse> {
  private final List<KeyValue> found;

  /** Wraps a message whose keys begin with {@code namespace}. */
  public GetResponse(io.etcd.jetcd.api.RangeResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    found = listOf(message.getKvsList(), stored -> new KeyValue(stored, namespace));
  }

  /** Returns the keys with their values. */
  public List<KeyValue> getKvs() {
    return found;
  }

  /** Returns whether the limit has left keys out. */
  public boolean isMore() {
    return getResponse().getMore();
  }

  /** Returns the number of keys in the range, whatever the limit. */
  public long getCount() {
    return getResponse().getCount();
  }
}
