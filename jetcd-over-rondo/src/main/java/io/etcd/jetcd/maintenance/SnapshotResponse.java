package io.etcd.jetcd.maintenance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.impl.AbstractResponse;

/** A piece of a snapshot. */
public class SnapshotResponse extends AbstractResponse<io.etcd.jetcd.api.SnapshotResponse> {

  /** Wraps a message. */
  public SnapshotResponse(io.etcd.jetcd.api.SnapshotResponse message) {
    super(message, message.getHeader());
  }

  /** Returns how many bytes of the database follow. */
  public long getRemainingBytes() {
    return getResponse().getRemainingBytes();
  }

  /** Returns the bytes of this piece. */
  public ByteString getBlob() {
    return getResponse().getBlob();
  }
}
