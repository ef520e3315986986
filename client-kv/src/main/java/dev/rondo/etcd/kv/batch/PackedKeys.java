package dev.rondo.etcd.kv.batch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.internal.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.stream.Stream;

/**
 * An append-only list of keys, packed into one buffer so that it needs little more memory than the
 * key bytes themselves. A bulk operation uses it to record the outcome of every key. Adding keys is
 * not thread-safe.
 */
final class PackedKeys {
  private static final int BUFFER_BYTES = 256;

  private final ByteString.Output bytes = ByteString.newOutput(); // grows without copying
  private final CodedOutputStream output = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
  private int size;

  void add(Bytes key) {
    try {
      output.writeBytesNoTag(Wire.bytes(key));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    size++;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the keys that have been added, as an immutable collection. */
  Collection<Bytes> toCollection() {
    try {
      output.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteString packed = bytes.toByteString();
    int count = size;
    return new AbstractCollection<>() {
      @Override
      public Iterator<Bytes> iterator() {
        CodedInputStream input = CodedInputStream.newInstance(packed.newInput());
        return Stream.generate(() -> next(input)).limit(count).iterator();
      }

      @Override
      public int size() {
        return count;
      }
    };
  }

  private static Bytes next(CodedInputStream input) {
    try {
      return Wire.bytes(input.readBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
