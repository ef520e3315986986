/**
 * Creates the TLS credentials that all endpoints of a connection share, and reloads them when their
 * files change. This package is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.credentials.CredentialBundle}, which holds the
 * credentials. {@code ServerTrustManager} verifies servers, and {@code SrvDomain} decides against
 * which name a host from a DNS SRV record is verified. {@code CredentialReloader} detects changed
 * files, which the module {@code client-files} parses. See {@code docs/decisions/credentials.md}
 * for the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.credentials;

import org.jspecify.annotations.NullMarked;
