package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.rondo.etcd.wire.KeyValue;
import java.util.List;

/** Estimates the memory that a response holds until its client has read it. */
final class ResponseFootprint {
  private static final int REFERENCE_BYTES = 4;
  private static final int OBJECT_BYTES = 64;

  /** At most about this many bytes of JSON stand for a byte of protobuf. */
  private static final int JSON_FACTOR = 5;

  private ResponseFootprint() {}

  /** Counts the message and the piece of its JSON that waits for the socket. */
  static long of(Message response) {
    long json = JSON_FACTOR * Integer.toUnsignedLong(response.getSerializedSize());
    return ofValue(response) + Math.min(json, JsonPrinter.PIECE_BYTES);
  }

  private static long ofValue(Object value) {
    if (value instanceof KeyValue keyValue) {
      // The store shares its own, but those of a read with keys_only are copies.
      return keyValue.getValue().isEmpty() ? OBJECT_BYTES : 0;
    }
    if (value instanceof Message message) {
      return OBJECT_BYTES + ofAll(message.getAllFields().values());
    }
    if (value instanceof List<?> elements) {
      return ofAll(elements);
    }
    if (value instanceof ByteString bytes) {
      return bytes.size();
    }
    return value instanceof String string ? string.length() : 0;
  }

  private static long ofAll(Iterable<?> values) {
    long bytes = 0;
    for (var value : values) {
      bytes += REFERENCE_BYTES + ofValue(value);
    }
    return bytes;
  }
}
