package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code KV.put}. */
public class PutResponse extends AbstractResponse<io.etcd.jetcd.api.PutResponse> {
  private final KeyValue previous;

  /** Wraps a message whose keys begin with {@code namespace}. */
  public PutResponse(io.etcd.jetcd.api.PutResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    previous = new KeyValue(message.getPrevKv(), namespace);
  }

  /** Returns whether the key existed, and the option asked for its old value. */
  public boolean hasPrevKv() {
    return getResponse().hasPrevKv();
  }

  /** Returns what was overwritten. All its fields are empty unless {@link #hasPrevKv}. */
  public KeyValue getPrevKv() {
    return previous;
  }
}
