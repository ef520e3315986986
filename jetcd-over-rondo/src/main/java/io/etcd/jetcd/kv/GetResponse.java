package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code KV.get}. */
public class GetResponse extends AbstractResponse<io.etcd.jetcd.api.RangeResponse> {
  private final List<KeyValue> found;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public GetResponse(io.etcd.jetcd.api.RangeResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    found = listOf(message.getKvsList(), stored -> new KeyValue(stored, namespace));
  }

  /** Returns the keys with their values. */
  public List<KeyValue> getKvs() {
    return found;
  }

  /** Returns whether the range has more keys than the limit allowed this response to contain. */
  public boolean isMore() {
    return getResponse().getMore();
  }

  /** Returns the total number of keys in the range, regardless of the limit. */
  public long getCount() {
    return getResponse().getCount();
  }
}
