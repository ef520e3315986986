package dev.rondo.etcd.testing;

import java.nio.file.Path;

/**
 * A certificate and its private key as PEM files.
 *
 * @param certificate the certificate, signed directly by a CA
 * @param key the unencrypted key in PKCS#8 format
 */
public record CertificateFiles(Path certificate, Path key) {}
