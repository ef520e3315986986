package dev.rondo.etcd.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A certificate authority and its certificates, in a temporary directory that {@link #close}
 * deletes.
 *
 * <p>Each member has its own certificate, which names only this member. So a client fails if it
 * verifies one endpoint with the name of another. Certificates are created on first use.
 * Thread-safe.
 */
public final class Certificates implements AutoCloseable {
  /** The DNS name that all members of a CA from {@link #forOneAddress} share. */
  public static final String SHARED_NAME = "etcd.test";

  private enum MemberNames {
    ADDRESS,
    DNS_NAME,
    ADDRESS_AND_SHARED
  }

  private final TemporaryFolder folder = TemporaryFolder.create("certificates");
  private final X509Bundle authority;
  private final Path ca;
  private final KeyAlgorithm caKey;
  private final KeyAlgorithm issuedKeys;
  private final MemberNames memberNames;
  private final Map<String, CertificateFiles> made = new HashMap<>(); // guarded by this

  private Certificates(MemberNames memberNames, KeyAlgorithm caKey, KeyAlgorithm issuedKeys) {
    this.authority = authority("Test CA", caKey);
    this.ca = write("ca.pem", authority.getCertificatePEM());
    this.caKey = caKey;
    this.issuedKeys = issuedKeys;
    this.memberNames = memberNames;
  }

  /**
   * Creates a CA whose member certificates contain one IP address each: 127.0.0.1 for member 0,
   * 127.0.0.2 for member 1.
   */
  public static Certificates create() {
    return withKeys(KeyAlgorithm.P_256, KeyAlgorithm.P_256);
  }

  /** As {@link #create}, with these keys for the CA and for the certificates that it issues. */
  public static Certificates withKeys(KeyAlgorithm ca, KeyAlgorithm issued) {
    return new Certificates(MemberNames.ADDRESS, ca, issued);
  }

  /**
   * Creates a CA whose member certificates contain one DNS name each and no address: {@code
   * m0.etcd.test} for member 0.
   *
   * <p>These names cannot be resolved, and Java does not resolve names under {@code localhost} by
   * itself either. A client connects to such a member by its address and with a fixed server name.
   * For a name that can be resolved, use {@code localhost} with a certificate from {@link #dns}.
   */
  public static Certificates withDnsNames() {
    return new Certificates(MemberNames.DNS_NAME, KeyAlgorithm.P_256, KeyAlgorithm.P_256);
  }

  /**
   * Creates a CA for members behind one address. Beside its own address, the certificate of each
   * member contains 127.0.0.1 and {@link #SHARED_NAME}.
   */
  public static Certificates forOneAddress() {
    return new Certificates(MemberNames.ADDRESS_AND_SHARED, KeyAlgorithm.P_256, KeyAlgorithm.P_256);
  }

  /** Returns the certificate of the CA. */
  public Path ca() {
    return ca;
  }

  /**
   * Returns the certificate of one member. It is valid for servers and for clients, because etcd
   * uses it as both.
   */
  public CertificateFiles member(int index) {
    return switch (memberNames) {
      case ADDRESS -> ip(memberAddress(index));
      case DNS_NAME -> dns(memberName(index));
      case ADDRESS_AND_SHARED -> shared(memberAddress(index));
    };
  }

  private CertificateFiles shared(String address) {
    return files(
        "shared-" + address,
        builder ->
            builder
                .subject("CN=" + address)
                .addSanIpAddress(address)
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName(SHARED_NAME));
  }

  /** Returns the DNS name of a member, for a CA from {@link #withDnsNames}. */
  public static String memberName(int index) {
    return "m" + index + ".etcd.test";
  }

  /** Returns the loopback address that a member of a cluster with TLS listens on. */
  public static String memberAddress(int index) {
    return "127.0.0." + (index + 1);
  }

  /** Returns a certificate for one DNS name. */
  public CertificateFiles dns(String name) {
    return files("dns-" + name, builder -> builder.subject("CN=" + name).addSanDnsName(name));
  }

  /** Returns a certificate for two DNS names. */
  public CertificateFiles dns(String name, String otherName) {
    return files(
        "dns-" + name + "-" + otherName,
        builder -> builder.subject("CN=" + name).addSanDnsName(name).addSanDnsName(otherName));
  }

  /** Returns a certificate for one IP address. */
  public CertificateFiles ip(String address) {
    return files(
        "ip-" + address, builder -> builder.subject("CN=" + address).addSanIpAddress(address));
  }

  /** Returns a server certificate that no address or name of this machine matches. */
  public CertificateFiles wrongName() {
    return dns("elsewhere.etcd.test");
  }

  /** Returns a client certificate with the common name {@code client}. */
  public CertificateFiles client() {
    return client("client");
  }

  /**
   * Returns a client certificate. etcd uses the common name as the user name when it checks
   * permissions.
   */
  public CertificateFiles client(String commonName) {
    return files(
        "client-" + commonName,
        builder ->
            builder.subject("CN=" + commonName).addSanUriName(URI.create("urn:" + commonName)));
  }

  /** Returns a client certificate that was valid until yesterday. */
  public CertificateFiles expiredClient() {
    return expired("client-expired", UnaryOperator.identity());
  }

  /** Returns a client certificate that is valid from tomorrow on. */
  public CertificateFiles futureClient() {
    return files(
        "client-future",
        builder -> builder.subject("CN=future").notBefore(daysFromNow(1)).notAfter(daysFromNow(9)));
  }

  /** Returns a certificate of a member that was valid until yesterday. */
  public CertificateFiles expiredMember(int index) {
    String address = memberAddress(index);
    return expired("expired-" + address, builder -> builder.addSanIpAddress(address));
  }

  private CertificateFiles expired(String name, UnaryOperator<CertificateBuilder> subject) {
    return files(
        name,
        builder ->
            subject
                .apply(builder.subject("CN=expired"))
                .notBefore(daysFromNow(-9))
                .notAfter(daysFromNow(-1)));
  }

  private static Instant daysFromNow(int days) {
    return Instant.now().plus(Duration.ofDays(days));
  }

  /** Returns the certificate of another CA, which has signed none of these certificates. */
  public synchronized Path foreignCa() {
    var path = folder.path().resolve("foreign-ca.pem");
    return Files.exists(path)
        ? path
        : write("foreign-ca.pem", authority("Foreign CA", KeyAlgorithm.P_256).getCertificatePEM());
  }

  private synchronized CertificateFiles files(
      String name, UnaryOperator<CertificateBuilder> subject) {
    return made.computeIfAbsent(
        name,
        absent -> {
          var builder =
              issuedKeys
                  .newCertificate()
                  .addExtendedKeyUsageServerAuth()
                  .addExtendedKeyUsageClientAuth();
          var bundle = sign(subject.apply(builder));
          return new CertificateFiles(
              write(name + ".pem", bundle.getCertificatePEM()),
              write(name + ".key", bundle.getPrivateKeyPEM()));
        });
  }

  private X509Bundle sign(CertificateBuilder builder) {
    try {
      return builder.buildIssuedBy(authority, caKey.signature());
    } catch (Exception e) { // as declared
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  private static X509Bundle authority(String name, KeyAlgorithm key) {
    try {
      return key.newCertificate()
          .subject("CN=" + name)
          .setIsCertificateAuthority(true)
          .buildSelfSigned();
    } catch (Exception e) { // as declared
      throw new IllegalStateException("cannot make a CA", e);
    }
  }

  private Path write(String name, String pem) {
    try {
      return Files.writeString(folder.path().resolve(name), pem);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + name, e);
    }
  }

  @Override
  public void close() {
    folder.close();
  }
}
