package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code KV.put}. */
public class PutResponse extends AbstractResponse<io.etcd.jetcd.api.PutResponse> {
  private final KeyValue previous;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public PutResponse(io.etcd.jetcd.api.PutResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    previous = new KeyValue(message.getPrevKv(), namespace);
  }

  /**
   * Returns whether the response includes the previous value. It does if the key existed and the
   * put used {@code withPrevKV()}.
   */
  public boolean hasPrevKv() {
    return getResponse().hasPrevKv();
  }

  /**
   * Returns the key and its value before the put. All fields are empty if {@link #hasPrevKv} is
   * false.
   */
  public KeyValue getPrevKv() {
    return previous;
  }
}
