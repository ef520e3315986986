package io.etcd.jetcd.support;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Constants;
import io.etcd.jetcd.options.OptionsUtil;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Functions for endpoints, namespaces, stubs and threads. */
public final class Util {
  private Util() {}

  /** Parses each of {@code urls}. */
  public static List<URI> toURIs(Collection<String> urls) {
    return urls.stream().map(URI::create).collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns a key of a namespace as it is stored. */
  public static ByteString prefixNamespace(ByteSequence key, ByteSequence namespace) {
    return prefixNamespace(key.toByteString(), namespace);
  }

  /** Returns a key of a namespace as it is stored. */
  public static ByteString prefixNamespace(ByteString key, ByteSequence namespace) {
    return namespace.toByteString().concat(key);
  }

  /** Returns the end of a range as it is sent. An open range ends with the namespace. */
  public static ByteString prefixNamespaceToRangeEnd(ByteSequence end, ByteSequence namespace) {
    return end.equals(Constants.NULL_KEY)
        ? OptionsUtil.prefixEndOf(namespace).toByteString()
        : prefixNamespace(end, namespace);
  }

  /** Returns the end of a range as it is sent. An open range ends with the namespace. */
  public static ByteString prefixNamespaceToRangeEnd(ByteString end, ByteSequence namespace) {
    return prefixNamespaceToRangeEnd(ByteSequence.from(end), namespace);
  }

  /**
   * Returns a stored key without its namespace. The empty key, which stands for none, stays empty.
   */
  public static ByteString unprefixNamespace(ByteString stored, ByteSequence namespace) {
    return namespace.isEmpty() || stored.isEmpty() ? stored : stored.substring(namespace.size());
  }

  /** Returns a stub whose calls a member without a leader refuses, if {@code isRequired}. */
  public static <T extends AbstractStub<T>> T applyRequireLeader(boolean isRequired, T stub) {
    Metadata headers = new Metadata();
    headers.put(Constants.REQUIRE_LEADER_KEY, Constants.REQUIRE_LEADER_VALUE);
    return isRequired
        ? stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        : stub;
  }

  /** Returns a factory of threads whose names begin with {@code prefix}. */
  public static ThreadFactory createThreadFactory(String prefix, boolean isDaemon) {
    AtomicLong count = new AtomicLong();
    return task -> {
      Thread thread = new Thread(task, prefix + count.incrementAndGet());
      thread.setDaemon(isDaemon);
      return thread;
    };
  }
}
