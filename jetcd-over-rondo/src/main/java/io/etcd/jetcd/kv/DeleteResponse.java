package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code KV.delete}. */
public class DeleteResponse extends AbstractResponse<io.etcd.jetcd.api.DeleteRangeResponse> {
  private final List<KeyValue> previous;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public DeleteResponse(io.etcd.jetcd.api.DeleteRangeResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    previous = listOf(message.getPrevKvsList(), stored -> new KeyValue(stored, namespace));
  }

  /** Returns how many keys were deleted. */
  public long getDeleted() {
    return getResponse().getDeleted();
  }

  /** Returns the deleted keys and values, if they were requested with {@code withPrevKV(true)}. */
  public List<KeyValue> getPrevKvs() {
    return previous;
  }
}
