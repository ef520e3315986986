package io.etcd.jetcd.maintenance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.impl.AbstractResponse;

/** One chunk of a snapshot. */
public class SnapshotResponse extends AbstractResponse<io.etcd.jetcd.api.SnapshotResponse> {

  /** Wraps the protobuf message. */
  public SnapshotResponse(io.etcd.jetcd.api.SnapshotResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the number of database bytes that remain to be sent after this chunk. */
  public long getRemainingBytes() {
    return getResponse().getRemainingBytes();
  }

  /** Returns the bytes of this chunk. */
  public ByteString getBlob() {
    return getResponse().getBlob();
  }
}
