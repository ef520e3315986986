/**
 * The TLS credentials and the authentication token that all endpoints of a {@code Connection}
 * share. This package is internal, and {@code docs/decisions/credentials.md} explains its design.
 *
 * <p>For TLS, start with {@code CredentialBundle}. {@code ServerTrustManager} verifies servers, and
 * {@code SrvDomain} decides against which name a host from a DNS SRV record is verified. {@code
 * CredentialReloader} detects changed files, which the module {@code client-files} parses.
 *
 * <p>For authentication, start with {@code TokenSource}, from which calls get the token. Its main
 * implementation is {@code Login}, which exchanges a user name and a password for a token, at the
 * rate that its {@code LoginRules} allow. For rotating credentials, {@code CredentialsReader} reads
 * the application's file or calls its supplier. {@code Token} records which members have accepted
 * or rejected a token.
 */
@NullMarked
package dev.rondo.etcd.balancer.credentials;

import org.jspecify.annotations.NullMarked;
