/**
 * Users, roles, logins and permissions, as in etcd 3.5 with simple tokens.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.auth.AuthState}. It holds the {@code Accounts}, which
 * all members replicate, and the {@code Tokens} that this member knows. {@code AccessRights}
 * decides what a request may do.
 */
@NullMarked
package dev.rondo.etcd.companion.auth;

import org.jspecify.annotations.NullMarked;
