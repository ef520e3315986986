package dev.rondo.etcd.balancer.credentials;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The purposes to which a certificate, or all certificates under a CA, can be restricted. */
enum ExtendedKeyUsage {
  SERVER_AUTH("1.3.6.1.5.5.7.3.1"),
  CLIENT_AUTH("1.3.6.1.5.5.7.3.2");

  private static final String ANY = "2.5.29.37.0";

  private final String oid;

  ExtendedKeyUsage(String oid) {
    this.oid = oid;
  }

  /** Returns whether the certificate lists this purpose, or has no such restriction. */
  boolean isAllowedBy(X509Certificate certificate) {
    try {
      List<String> purposes = certificate.getExtendedKeyUsage();
      return purposes == null || purposes.contains(oid) || purposes.contains(ANY);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
