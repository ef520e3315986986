/**
 * The token that identifies the user of a connection. Not for users.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.login.TokenSource}.
 *
 * <p>{@code Login} gets tokens, as often as its {@code LoginRules} allow, and {@code
 * CredentialsReader} calls the supplier of the application; see {@code
 * docs/decisions/credentials.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.login;

import org.jspecify.annotations.NullMarked;
