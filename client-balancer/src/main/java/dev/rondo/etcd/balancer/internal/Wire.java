package dev.rondo.etcd.balancer.internal;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.BytesAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the value types of the public API and protobuf messages, without copying bytes
 * where possible.
 */
public final class Wire {
  private static final BytesAccess<Bytes> ARRAYS = BytesAccess.of(Bytes.EMPTY);

  private Wire() {}

  /** Wraps {@code bytes} for use in a protobuf message, without copying. */
  public static ByteString bytes(Bytes bytes) {
    return bytes.isEmpty()
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(ARRAYS.unwrap(bytes));
  }

  /**
   * Converts bytes from a protobuf message. They are copied only if they are not backed by a whole
   * array.
   */
  public static Bytes bytes(ByteString bytes) {
    if (bytes.isEmpty()) {
      return Bytes.EMPTY;
    }
    ArrayCapture capture = new ArrayCapture(bytes.size());
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, capture);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ARRAYS.wrap(capture.whole == null ? bytes.toByteArray() : capture.whole);
  }

  /** Converts a response header. */
  public static ResponseHeader header(dev.rondo.etcd.wire.ResponseHeader header) {
    return new ResponseHeader(
        header.getClusterId(),
        MemberId.of(header.getMemberId()),
        revision(header.getRevision()),
        header.getRaftTerm());
  }

  /** Converts a key-value pair. */
  public static KeyValue keyValue(dev.rondo.etcd.wire.KeyValue kv) {
    return new KeyValue(
        bytes(kv.getKey()),
        bytes(kv.getValue()),
        revision(kv.getCreateRevision()),
        revision(kv.getModRevision()),
        kv.getVersion(),
        LeaseId.of(kv.getLease()));
  }

  /**
   * Converts a revision. Some of etcd's responses contain a negative revision, which becomes zero.
   */
  public static Revision revision(long revision) {
    return Revision.of(Math.max(revision, 0));
  }

  /**
   * Captures the array that backs a {@link ByteString}, if the string consists of that whole array.
   */
  private static final class ArrayCapture extends ByteOutput {
    private final int size;
    private byte @Nullable [] whole;

    ArrayCapture(int size) {
      this.size = size;
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      if (length == size && value.length == size) {
        whole = value;
      }
    }

    // The remaining methods receive only parts of the string or buffers, which cannot be reused.

    @Override
    public void writeLazy(ByteBuffer value) {}

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] value, int offset, int length) {}

    @Override
    public void write(ByteBuffer value) {}
  }
}
