package io.etcd.jetcd.options;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.RangeRequest;

/** Static methods that convert option values to the fields of etcd's requests. */
public final class OptionsUtil {
  private OptionsUtil() {}

  /**
   * Returns the exclusive end of the range that contains all keys that begin with {@code prefix}.
   */
  public static ByteSequence prefixEndOf(ByteSequence prefix) {
    return ByteSequence.from(KeyRange.prefix(Bytes.of(prefix.getBytes())).end().toByteArray());
  }

  /** Returns the protobuf constant with the same name. */
  public static RangeRequest.SortOrder toRangeRequestSortOrder(GetOption.SortOrder order) {
    return RangeRequest.SortOrder.valueOf(order.name());
  }

  /** Returns the protobuf constant with the same name. */
  public static RangeRequest.SortTarget toRangeRequestSortTarget(GetOption.SortTarget target) {
    return RangeRequest.SortTarget.valueOf(target.name());
  }
}
