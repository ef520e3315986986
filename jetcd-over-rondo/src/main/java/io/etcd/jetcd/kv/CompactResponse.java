package io.etcd.jetcd.kv;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code KV.compact}. */
public class CompactResponse extends AbstractResponse<io.etcd.jetcd.api.CompactionResponse> {

  /** Wraps the protobuf message. */
  public CompactResponse(io.etcd.jetcd.api.CompactionResponse message) {
    super(message, message.getHeader());
  }
}
