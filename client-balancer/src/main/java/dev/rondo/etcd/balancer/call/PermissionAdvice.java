package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds the user and the required permissions to a "permission denied" message, because etcd reports
 * neither.
 */
final class PermissionAdvice {
  /** Limits the number of {@code etcdctl} commands in one message. */
  private static final int MAX_LISTED = 3;

  private PermissionAdvice() {}

  /**
   * Returns {@code reason}, followed by the user and the permissions that {@code request} needs.
   *
   * @param tokens the source of tokens, or null if the client has neither a user nor a token
   */
  static String addTo(String reason, Object request, @Nullable TokenSource tokens) {
    return reason + ". " + user(tokens) + " needs " + needs(request);
  }

  private static String user(@Nullable TokenSource tokens) {
    // the client has a certificate, or etcd would have said "user name is empty"
    if (tokens == null) {
      return "The user named in the client certificate";
    }
    return tokens
        .user()
        .map(name -> "User " + KeyText.of(Bytes.utf8(name)))
        .orElse("The user of the token");
  }

  private static String needs(Object request) {
    if (request instanceof LeaseRevokeRequest || request instanceof LeaseKeepAliveRequest) {
      return "write permission for all keys of the lease";
    }
    if (request instanceof LeaseTimeToLiveRequest || request instanceof LeaseLeasesRequest) {
      return "read permission for all keys attached to the lease";
    }
    List<RequiredPermission> permissions = RequiredPermission.of(request);
    if (permissions.isEmpty()) {
      return "the role root";
    }
    boolean hasLease = request instanceof PutRequest put && put.getLease() != 0;
    int unlisted = permissions.size() - MAX_LISTED;
    return (hasLease ? "write permission for all keys of the lease, and " : "")
        + "a role with: "
        + permissions.stream()
            .limit(MAX_LISTED)
            .map(permission -> "etcdctl role grant-permission ROLE " + permission.arguments())
            .collect(Collectors.joining("; "))
        + (unlisted > 0 ? " (and " + unlisted + " more)" : "");
  }
}
