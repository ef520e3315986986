package io.etcd.jetcd.support;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import java.util.Optional;

/** Builds etcd's protobuf requests from a key, its options and a namespace. */
public final class Requests {
  private Requests() {}

  /** Returns the protobuf request for a get. */
  public static RangeRequest mapRangeRequest(
      ByteSequence key, GetOption option, ByteSequence namespace) {
    return RangeRequest.newBuilder()
        .setKey(Util.prefixNamespace(key, namespace))
        .setRangeEnd(rangeEnd(key, option.getEndKey(), option.isPrefix(), namespace))
        .setLimit(option.getLimit())
        .setRevision(option.getRevision())
        .setMinModRevision(option.getMinModRevision())
        .setMaxModRevision(option.getMaxModRevision())
        .setMinCreateRevision(option.getMinCreateRevision())
        .setMaxCreateRevision(option.getMaxCreateRevision())
        .setSortTarget(OptionsUtil.toRangeRequestSortTarget(option.getSortField()))
        .setSortOrder(OptionsUtil.toRangeRequestSortOrder(option.getSortOrder()))
        .setSerializable(option.isSerializable())
        .setKeysOnly(option.isKeysOnly())
        .setCountOnly(option.isCountOnly())
        .build();
  }

  /** Returns the protobuf request for a put. */
  public static PutRequest mapPutRequest(
      ByteSequence key, ByteSequence value, PutOption option, ByteSequence namespace) {
    return PutRequest.newBuilder()
        .setKey(Util.prefixNamespace(key, namespace))
        .setValue(value.toByteString())
        .setPrevKv(option.getPrevKV())
        .setLease(option.getLeaseId())
        .build();
  }

  /** Returns the protobuf request for a delete. */
  public static DeleteRangeRequest mapDeleteRequest(
      ByteSequence key, DeleteOption option, ByteSequence namespace) {
    return DeleteRangeRequest.newBuilder()
        .setKey(Util.prefixNamespace(key, namespace))
        .setRangeEnd(rangeEnd(key, option.getEndKey(), option.isPrefix(), namespace))
        .setPrevKv(option.isPrevKV())
        .build();
  }

  /**
   * Returns the request's range end, which is empty for a single key. An explicit end takes
   * precedence over {@code isPrefix}.
   */
  private static ByteString rangeEnd(
      ByteSequence key, Optional<ByteSequence> end, boolean isPrefix, ByteSequence namespace) {
    if (end.isEmpty() && !isPrefix) {
      return ByteString.EMPTY;
    }
    return Util.prefixNamespaceToRangeEnd(
        end.orElseGet(() -> OptionsUtil.prefixEndOf(key)), namespace);
  }
}
