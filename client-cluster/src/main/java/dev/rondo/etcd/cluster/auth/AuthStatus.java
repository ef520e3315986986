package dev.rondo.etcd.cluster.auth;

/**
 * The cluster's authentication status, as returned by {@link AuthClient#status}.
 *
 * @param isEnabled whether authentication is enabled
 * @param authRevision a counter that starts at 1 and increases with each change to users, roles or
 *     permissions. It is separate from the revision of the key-value store.
 */
public record AuthStatus(boolean isEnabled, long authRevision) {}
