package dev.rondo.etcd.jetcd.call;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.support.Util;
import java.util.Optional;

/** Finds the end of the range that a get, a delete or a watch is for. */
public final class RangeEnd {
  private RangeEnd() {}

  /** Returns the end as it is sent; empty for a single key. An explicit end wins over a prefix. */
  public static ByteString of(
      ByteSequence key, Optional<ByteSequence> end, boolean isPrefix, ByteSequence namespace) {
    if (end.isEmpty() && !isPrefix) {
      return ByteString.EMPTY;
    }
    return Util.prefixNamespaceToRangeEnd(
        end.orElseGet(() -> OptionsUtil.prefixEndOf(key)), namespace);
  }
}
