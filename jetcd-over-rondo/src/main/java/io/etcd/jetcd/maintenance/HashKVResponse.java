package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Maintenance.hashKV}. */
public class HashKVResponse extends AbstractResponse<io.etcd.jetcd.api.HashKVResponse> {

  /** Wraps the protobuf message. */
  public HashKVResponse(io.etcd.jetcd.api.HashKVResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the hash of the keys and values. */
  public int getHash() {
    return getResponse().getHash();
  }

  /** Returns the revision of the last compaction. */
  public long getCompacted() {
    return getResponse().getCompactRevision();
  }
}
