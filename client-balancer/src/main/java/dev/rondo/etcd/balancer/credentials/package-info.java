/**
 * Certificates and keys: reads their files, reloads them when they change, and creates the
 * credentials that all endpoints share. Not for users.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.credentials.CredentialBundle}.
 *
 * <p>{@code CertificateFile} and {@code IdentityFiles} read files as people write them; see {@code
 * docs/decisions/credentials.md}. {@code SrvDomain} decides how an SRV target is verified.
 */
@NullMarked
package dev.rondo.etcd.balancer.credentials;

import org.jspecify.annotations.NullMarked;
