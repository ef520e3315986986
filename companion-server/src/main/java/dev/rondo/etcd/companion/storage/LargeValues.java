package dev.rondo.etcd.companion.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;

/**
 * Stores large values in pieces. The G1 collector gives a large array whole regions of the heap, up
 * to twice its size, so the heap would be full before the quota is reached.
 */
final class LargeValues {
  private static final int PIECE_BYTES = 64 << 10;

  private LargeValues() {}

  /** Returns an equal value without a large array. */
  static ByteString inPieces(ByteString value) {
    if (value.size() <= PIECE_BYTES) {
      return value;
    }
    var pieces = new ArrayList<ByteString>();
    for (int from = 0; from < value.size(); from += PIECE_BYTES) {
      var piece = value.substring(from, Math.min(from + PIECE_BYTES, value.size()));
      pieces.add(UnsafeByteOperations.unsafeWrap(piece.toByteArray()));
    }
    return ByteString.copyFrom(pieces); // links them, without copying
  }
}
