/**
 * Obtains and holds the authentication token that a {@code Connection} sends with its calls. A
 * <em>login</em> is the request that exchanges a user name and a password for a token. This package
 * is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.login.TokenSource}, from which calls get the token.
 * {@code UserCredentials} creates the token source that matches the builder's settings. The main
 * implementation is {@code Login}, which obtains new tokens at the rate that its {@code LoginRules}
 * allow. For rotating credentials, {@code CredentialsReader} reads the application's file or calls
 * its supplier. {@code Token} records which members have accepted or rejected a token.
 *
 * <p>{@code docs/decisions/credentials.md} explains the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.login;

import org.jspecify.annotations.NullMarked;
