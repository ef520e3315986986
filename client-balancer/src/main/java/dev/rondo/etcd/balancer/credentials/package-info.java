/**
 * Reads certificate and key files, reloads them when they change, and creates the TLS credentials
 * that all endpoints of a connection share. This package is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.credentials.CredentialBundle}, which holds the
 * credentials. {@code CertificateFile} and {@code IdentityFiles} parse the files, and accept the
 * common variations in their format. {@code CredentialReloader} detects changed files. {@code
 * SrvDomain} decides how a host from a DNS SRV record is verified. See {@code
 * docs/decisions/credentials.md} for the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.credentials;

import org.jspecify.annotations.NullMarked;
