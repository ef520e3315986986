package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates in PEM, DER and PKCS#7 format. Error messages never include the contents of a
 * file.
 */
public final class CertificateFile {
  private static final Set<String> LABELS =
      Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "CMS");

  private static final String NAMELESS_CA =
      "has a certificate from a CA without a name, which Java rejects. Give the CA a subject, such"
          + " as CN=etcd-ca, and issue its certificates again";

  private CertificateFile() {}

  /** Returns the certificates from all files. Each file must contain at least one certificate. */
  public static List<X509Certificate> readAll(List<Path> files, List<byte[]> contents) {
    List<X509Certificate> certificates = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      certificates.addAll(read(files.get(i), contents.get(i)));
    }
    return certificates;
  }

  /**
   * Returns the certificates in {@code file}, which must contain at least one. Ignores PEM blocks
   * of other types, such as keys.
   */
  public static List<X509Certificate> read(Path file, byte[] content) {
    return read(PemSource.of(file), content);
  }

  /**
   * Like {@link #read(Path, byte[])}, for PEM text.
   *
   * @param name describes the text in error messages
   */
  public static List<X509Certificate> parse(String name, String text) {
    return read(PemSource.text(name), text.getBytes(UTF_8));
  }

  static List<X509Certificate> read(PemSource source, byte[] content) {
    if (PemBlock.isDer(content)) {
      return decode(
          source,
          content,
          "is damaged or in another form (trustStore and keyStore read PKCS#12). Pass a PKCS#12"
              + " file to one of those methods, or export the file again");
    }
    List<PemBlock> blocks = PemBlock.all(source, content);
    List<X509Certificate> certificates = new ArrayList<>();
    for (PemBlock block : blocks) {
      if (block.label().equals("TRUSTED CERTIFICATE")) {
        // Despite its label, such a block may mark a CA as distrusted, which the JDK would ignore.
        throw refused(source, "has BEGIN TRUSTED CERTIFICATE (openssl x509 converts it)", null);
      }
      if (LABELS.contains(block.label())) {
        block.requireRealLineEnds(source);
        certificates.addAll(decode(source, block.content(), "is damaged. " + source.copyAgain()));
      }
    }
    if (certificates.isEmpty()) {
      String found = blocks.isEmpty() ? PemBlock.NONE : "BEGIN " + blocks.get(0).label();
      throw refused(
          source,
          Base64File.matches(content)
              ? Base64File.REASON
              : "has " + found + ". " + source.passInstead("Pass the certificate file instead"),
          null);
    }
    return certificates;
  }

  private static List<X509Certificate> decode(PemSource source, byte[] der, String otherwise) {
    try {
      var certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(der));
      if (certificates.isEmpty()) {
        throw refused(source, otherwise, null);
      }
      return certificates.stream().map(X509Certificate.class::cast).toList();
    } catch (CertificateException e) {
      throw refused(source, hasEmptyIssuer(e) ? NAMELESS_CA : otherwise, e);
    }
  }

  /**
   * Returns whether the JDK has rejected a certificate because its issuer name is empty. The JDK
   * has no exception type for this, so the message is checked. If a future JDK changes the message,
   * the file is reported as damaged instead.
   */
  private static boolean hasEmptyIssuer(CertificateException failure) {
    return String.valueOf(failure.getMessage()).contains("Empty issuer DN");
  }

  private static IllegalArgumentException refused(
      PemSource source, String reason, @Nullable Throwable cause) {
    String rule =
        source.isFile()
            ? " must hold certificates in PEM, DER or PKCS#7 form"
            : " must hold certificates in PEM form";
    return new IllegalArgumentException(source + rule + ", but " + reason, cause);
  }
}
