/**
 * Manages etcd's users, roles and permissions, and enables or disables authentication in the
 * cluster.
 *
 * <p>Start with {@link dev.rondo.etcd.cluster.auth.AuthClient}. If your application only needs to
 * authenticate, it does not need this package: set its credentials on the {@link
 * dev.rondo.etcd.balancer.ConnectionBuilder}.
 */
@NullMarked
package dev.rondo.etcd.cluster.auth;

import org.jspecify.annotations.NullMarked;
