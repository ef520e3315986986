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

/** Static helper methods for endpoints, namespaces, gRPC stubs and threads. */
public final class Util {
  private Util() {}

  /** Parses each string in {@code urls} as a URI. */
  public static List<URI> toURIs(Collection<String> urls) {
    return urls.stream().map(URI::create).collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns {@code key} with the namespace prefix added, as it is stored in etcd. */
  public static ByteString prefixNamespace(ByteSequence key, ByteSequence namespace) {
    return prefixNamespace(key.toByteString(), namespace);
  }

  /** Returns {@code key} with the namespace prefix added, as it is stored in etcd. */
  public static ByteString prefixNamespace(ByteString key, ByteSequence namespace) {
    return namespace.toByteString().concat(key);
  }

  /**
   * Returns a range end with the namespace prefix added. A range without an upper bound ends where
   * the namespace ends.
   */
  public static ByteString prefixNamespaceToRangeEnd(ByteSequence end, ByteSequence namespace) {
    return end.equals(Constants.NULL_KEY)
        ? OptionsUtil.prefixEndOf(namespace).toByteString()
        : prefixNamespace(end, namespace);
  }

  /**
   * Returns a range end with the namespace prefix added. A range without an upper bound ends where
   * the namespace ends.
   */
  public static ByteString prefixNamespaceToRangeEnd(ByteString end, ByteSequence namespace) {
    return prefixNamespaceToRangeEnd(ByteSequence.from(end), namespace);
  }

  /**
   * Removes the namespace prefix from a stored key. An empty key, which means that there is no key,
   * is returned unchanged.
   */
  public static ByteString unprefixNamespace(ByteString stored, ByteSequence namespace) {
    return namespace.isEmpty() || stored.isEmpty() ? stored : stored.substring(namespace.size());
  }

  /**
   * If {@code isRequired} is true, returns a stub whose calls are rejected by a member that has no
   * leader. Otherwise returns {@code stub} unchanged.
   */
  public static <T extends AbstractStub<T>> T applyRequireLeader(boolean isRequired, T stub) {
    Metadata headers = new Metadata();
    headers.put(Constants.REQUIRE_LEADER_KEY, Constants.REQUIRE_LEADER_VALUE);
    return isRequired
        ? stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        : stub;
  }

  /** Returns a thread factory that names its threads with {@code prefix} and a sequence number. */
  public static ThreadFactory createThreadFactory(String prefix, boolean isDaemon) {
    AtomicLong count = new AtomicLong();
    return task -> {
      Thread thread = new Thread(task, prefix + count.incrementAndGet());
      thread.setDaemon(isDaemon);
      return thread;
    };
  }
}
