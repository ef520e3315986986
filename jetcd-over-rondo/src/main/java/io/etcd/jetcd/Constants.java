package io.etcd.jetcd;

import io.grpc.Metadata;

/** Values that have a meaning to etcd. */
public class Constants {
  /** The smallest key. As the end of a range, it means that there is no end. */
  public static final ByteSequence NULL_KEY = ByteSequence.from(new byte[1]);

  /** The header with which a member that has no leader refuses a call. */
  public static final Metadata.Key<String> REQUIRE_LEADER_KEY =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** The value of that header. */
  public static final String REQUIRE_LEADER_VALUE = "true";

  /** The name of the header for the token of a user. */
  public static final String TOKEN = "token";
}
