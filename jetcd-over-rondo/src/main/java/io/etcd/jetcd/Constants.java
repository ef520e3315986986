package io.etcd.jetcd;

import io.grpc.Metadata;

/** Special keys and gRPC headers of etcd's protocol. */
public class Constants {
  /**
   * The smallest possible key, a single zero byte. As the end of a range, it means that the range
   * has no upper bound.
   */
  public static final ByteSequence NULL_KEY = ByteSequence.from(new byte[1]);

  /** The gRPC header that asks a member to reject a call if the member has no leader. */
  public static final Metadata.Key<String> REQUIRE_LEADER_KEY =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** The value to send in the {@link #REQUIRE_LEADER_KEY} header. */
  public static final String REQUIRE_LEADER_VALUE = "true";

  /** The name of the gRPC header that carries the authentication token. */
  public static final String TOKEN = "token";
}
