package dev.rondo.etcd.simulation.member;

import io.grpc.Metadata;
import java.util.Objects;

/**
 * The metadata of a call that a member looks at.
 *
 * @param token empty if the call has none
 */
public record CallHeaders(boolean requiresLeader, String token) {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Reads the headers that a client has sent. */
  public static CallHeaders of(Metadata metadata) {
    return new CallHeaders(
        metadata.containsKey(HAS_LEADER), Objects.requireNonNullElse(metadata.get(TOKEN), ""));
  }
}
