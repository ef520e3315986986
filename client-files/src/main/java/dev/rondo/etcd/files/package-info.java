/**
 * Reads certificate, key and password files, for both the client and the companion server. This
 * package is internal. Its error messages name the file, and never include the file's contents.
 *
 * <p>Start with {@link dev.rondo.etcd.files.CertificateFile} and {@link
 * dev.rondo.etcd.files.IdentityFiles}. The JDK parses all certificates and keys. {@code PemBlock}
 * only splits a file into its blocks, and {@code Pkcs8} converts the key formats that the JDK
 * cannot read. {@code GoSyntax} is here because both sides also read Go's durations and booleans.
 * See {@code docs/decisions/credentials.md} for the design.
 */
@NullMarked
package dev.rondo.etcd.files;

import org.jspecify.annotations.NullMarked;
