package dev.rondo.etcd.balancer.endpoint;

import java.time.Instant;

/**
 * Describes the client certificate that the client presents to servers for mutual TLS.
 *
 * @param subject the distinguished name of the certificate's subject, such as {@code CN=orders}
 * @param notAfter when the certificate expires
 */
public record ClientCertificate(String subject, Instant notAfter) {}
