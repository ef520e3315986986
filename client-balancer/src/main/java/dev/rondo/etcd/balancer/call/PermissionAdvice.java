package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.login.TokenSource;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says who was denied a request and what it needs. etcd names neither. */
final class PermissionAdvice {
  private static final int MAX_LISTED = 3;

  private PermissionAdvice() {}

  /**
   * Returns {@code reason}, followed by the user and the permissions.
   *
   * @param tokens null if the client does not log in
   */
  static String addTo(String reason, Object request, @Nullable TokenSource tokens) {
    return reason + ". " + user(tokens) + " needs " + needs(request);
  }

  private static String user(@Nullable TokenSource tokens) {
    if (tokens == null) { // without a certificate either, etcd says that the user name is empty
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
