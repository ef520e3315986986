package dev.rondo.etcd.integration.differential;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives Rondo and {@code etcdctl} the same certificate files, and compares which of them connects.
 * One member serves all set-ups, because etcd reads its certificate again for each handshake.
 */
@Timeout(120)
class CertificatesLikeEtcdctlTest {

  /** If the server rejects the client's certificate, etcdctl 3.4 logs only that it has closed. */
  private static final Pattern TLS_ERROR =
      Pattern.compile("handshake failed|remote error: tls|transport is closing");

  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final String UNKNOWN_EXTENSION = "1.3.6.1.4.1.32473.1"; // reserved for examples
  private static final byte[] DER_NULL = {5, 0};
  private static final String UNKNOWN_CA = "Pass the cluster's CA certificate";

  @TempDir private static Path folder;
  @AutoClose private static final Certificates FOR_THE_START = Certificates.create();
  @AutoClose private static EtcdCluster cluster;
  private static EtcdBackend backend;
  private static X509Bundle root;

  /**
   * A server and a client with valid certificates from the root CA, until a method changes that.
   */
  private static final class SetUp {
    private final String name;
    private String host = "127.0.0.1";
    private String trusted = pem(root);
    private List<X509Bundle> server = List.of(member().buildIssuedBy(root));
    private List<X509Bundle> client = List.of(user().buildIssuedBy(root));
    private boolean etcdctlConnects = true;
    private @Nullable String error;

    SetUp(String name) throws Exception {
      this.name = name;
    }

    SetUp host(String host) {
      this.host = host;
      return this;
    }

    SetUp trusting(String pem) {
      trusted = pem;
      return this;
    }

    SetUp server(X509Bundle... chain) {
      server = List.of(chain);
      return this;
    }

    /** Trusts only {@code ca}, which issues the server's certificate. */
    SetUp under(X509Bundle ca) throws Exception {
      return trusting(pem(ca)).server(member().buildIssuedBy(ca));
    }

    /** Lets {@code issuer} issue the server's certificate. The server sends both. */
    SetUp through(X509Bundle issuer) throws Exception {
      return server(member().buildIssuedBy(issuer), issuer);
    }

    SetUp client(X509Bundle... chain) {
      client = List.of(chain);
      return this;
    }

    SetUp bothFail(String rondoSays) {
      etcdctlConnects = false;
      return onlyRondoFails(rondoSays);
    }

    SetUp onlyRondoFails(String rondoSays) {
      error = rondoSays;
      return this;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start() throws Exception {
    root = ca("root").buildSelfSigned();
    backend = EtcdBackend.processes().get(0);
    CertificateFiles first = FOR_THE_START.member(0);
    var served =
        new CertificateFiles(
            Files.copy(first.certificate(), folder.resolve("server.pem")),
            Files.copy(first.key(), folder.resolve("server.key")));
    Path clientCas = write("client-cas.pem", Files.readString(FOR_THE_START.ca()) + pem(root));
    cluster =
        backend
            .cluster()
            .tls(FOR_THE_START)
            .certificate(0, served)
            .clientAuth()
            .flag("--trusted-ca-file=" + clientCas)
            .start();
  }

  private static CertificateBuilder subject(String name) {
    return new CertificateBuilder().ecp256().subject("CN=" + name);
  }

  private static CertificateBuilder ca(String name) {
    return subject(name).setIsCertificateAuthority(true);
  }

  private static CertificateBuilder member() {
    return subject("member").addSanIpAddress("127.0.0.1").addSanDnsName("localhost");
  }

  private static CertificateBuilder user() {
    return subject("shop").addExtendedKeyUsageClientAuth();
  }

  private static CertificateBuilder expired(CertificateBuilder certificate) {
    return certificate
        .notBefore(Instant.now().minus(9, DAYS))
        .notAfter(Instant.now().minus(1, DAYS));
  }

  private static CertificateBuilder future(CertificateBuilder certificate) {
    return certificate.notBefore(Instant.now().plus(1, DAYS)).notAfter(Instant.now().plus(9, DAYS));
  }

  /** Returns a CA that may issue certificates only for this DNS name and its subdomains. */
  private static CertificateBuilder caFor(String domain) {
    byte[] permitted = der(domain, 0x30, 0xa0, 0x30, 0x82);
    return ca("limited").addExtensionOctetString(NAME_CONSTRAINTS, true, permitted);
  }

  /** Returns a server with one DNS name, which Netty's builder may consider invalid. */
  private static CertificateBuilder named(String name) {
    return subject("member")
        .addExtensionOctetString(ALTERNATIVE_NAMES, false, der(name, 0x30, 0x82));
  }

  /** Returns a short text inside nested DER elements with these tags. */
  private static byte[] der(String text, int... tags) {
    var der = new ByteArrayOutputStream();
    for (int i = 0; i < tags.length; i++) {
      der.write(tags[i]);
      der.write(text.length() + 2 * (tags.length - 1 - i));
    }
    der.writeBytes(text.getBytes(UTF_8));
    return der.toByteArray();
  }

  /** Issues a certificate for the key of {@code issued} with OpenSSL, which still offers SHA-1. */
  private static X509Bundle withSha1(X509Bundle issued) throws Exception {
    CertificateFiles ca = save("root", List.of(root));
    Path key = write("sha1.key", issued.getPrivateKeyPEM());
    String signed =
        OutsideProgram.OPENSSL.run(
            "req",
            "-x509",
            "-config=/dev/null",
            "-sha1",
            "-subj=/CN=member",
            "-addext=subjectAltName=IP:127.0.0.1",
            "-key=" + key,
            "-CA=" + ca.certificate(),
            "-CAkey=" + ca.key());
    var certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(signed.getBytes(UTF_8)));
    return X509Bundle.fromCertificatePath(
        new X509Certificate[] {certificate}, root.getCertificate(), issued.getKeyPair());
  }

  private static String pem(X509Bundle... certificates) {
    return Stream.of(certificates).map(X509Bundle::getCertificatePEM).collect(joining());
  }

  static Stream<SetUp> trustFiles() throws Exception {
    X509Bundle other = ca("other").buildSelfSigned();
    X509Bundle limited = caFor("example.com").buildSelfSigned();
    X509Bundle oldRoot = expired(ca("root")).keyPair(root.getKeyPair()).buildSelfSigned();
    return Stream.of(
        new SetUp("one CA"),
        new SetUp("two CAs").trusting(pem(other, root)),
        new SetUp("another CA").trusting(pem(other)).bothFail(UNKNOWN_CA),
        new SetUp("a CA with the same name")
            .trusting(pem(ca("root").buildSelfSigned()))
            .bothFail(UNKNOWN_CA),
        new SetUp("a commented-out CA")
            .trusting(pem(other) + pem(root).replaceAll("(?m)^", "# "))
            .bothFail(UNKNOWN_CA),
        new SetUp("a commented-out BEGIN line")
            .trusting(pem(other) + "#" + pem(root))
            .bothFail(UNKNOWN_CA),
        new SetUp("a comment that quotes BEGIN")
            .trusting("# Paste from -----BEGIN CERTIFICATE----- on.\n" + pem(root)),
        new SetUp("an expired CA").trusting(pem(oldRoot)).bothFail("CN=root is valid only from"),
        new SetUp("an expired and a renewed CA").trusting(pem(oldRoot, root)),
        new SetUp("a CA that is not valid yet")
            .under(future(ca("new")).buildSelfSigned())
            .bothFail("CN=new is valid only from"),
        new SetUp("an intermediate CA alone").under(ca("issuer").buildIssuedBy(root)),
        new SetUp("a CA for the server's domain").under(caFor("localhost").buildSelfSigned()),
        new SetUp("a CA for one domain, and a server with only an address")
            .trusting(pem(limited))
            .server(subject("member").addSanIpAddress("127.0.0.1").buildIssuedBy(limited)),
        new SetUp("a CA for another domain")
            .under(caFor("example.com").buildIssuedBy(root))
            .bothFail("has name constraints that exclude the server"),
        new SetUp("a CA for clients")
            .under(ca("clients").addExtendedKeyUsageClientAuth().buildSelfSigned())
            .bothFail("CN=clients lacks the extended key usage serverAuth"),
        new SetUp("a CA with an unknown critical extension")
            .under(
                ca("odd")
                    .addExtensionOctetString(UNKNOWN_EXTENSION, true, DER_NULL)
                    .buildSelfSigned())
            .bothFail("has an unknown critical extension"),
        new SetUp("a CA that may not sign certificates")
            .under(ca("crls").setKeyUsage(true, KeyUsage.cRLSign).buildSelfSigned())
            .bothFail("keyCertSign"));
  }

  static Stream<SetUp> serverCertificates() throws Exception {
    X509Bundle selfSigned = member().setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle expiredSelfSigned =
        expired(member()).setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle issued = member().buildIssuedBy(root);
    return Stream.of(
        new SetUp("a DNS name").host("localhost"),
        new SetUp("an RSA key").server(member().rsa2048().buildIssuedBy(root)),
        new SetUp("a trusted self-signed certificate").trusting(pem(selfSigned)).server(selfSigned),
        new SetUp("a trusted certificate without its CA").trusting(pem(issued)).server(issued),
        new SetUp("a trusted certificate that has expired")
            .trusting(pem(expiredSelfSigned))
            .server(expiredSelfSigned)
            .bothFail("Renew the certificate"),
        new SetUp("an expired certificate")
            .server(expired(member()).buildIssuedBy(root))
            .bothFail("NotAfter"),
        new SetUp("another address")
            .server(subject("member").addSanIpAddress("127.0.0.9").buildIssuedBy(root))
            .bothFail("No subject alternative"),
        new SetUp("the host only as the common name")
            .host("localhost")
            .server(subject("localhost").buildIssuedBy(root))
            .bothFail("its common name (CN) does not count"),
        new SetUp("a wildcard for part of a label")
            .host("localhost")
            .server(named("local*").buildIssuedBy(root))
            .bothFail("No subject alternative"),
        new SetUp("a SHA-1 signature").server(withSha1(issued)).bothFail("is signed with SHA-1"),
        new SetUp("no serverAuth")
            .server(member().addExtendedKeyUsageClientAuth().buildIssuedBy(root))
            .bothFail("serverAuth"),
        new SetUp("RSA without digitalSignature")
            .server(
                member().rsa2048().setKeyUsage(true, KeyUsage.keyEncipherment).buildIssuedBy(root))
            .onlyRondoFails("digitalSignature"),
        new SetUp("ECDSA without digitalSignature")
            .server(member().setKeyUsage(true, KeyUsage.keyAgreement).buildIssuedBy(root))
            .onlyRondoFails("digitalSignature"),
        new SetUp("Ed25519 without digitalSignature, in the JDK's TLS")
            .server(
                member()
                    .algorithm(CertificateBuilder.Algorithm.ed25519)
                    .setKeyUsage(true, KeyUsage.keyAgreement)
                    .buildIssuedBy(root))
            .onlyRondoFails("digitalSignature"));
  }

  static Stream<SetUp> serverChains() throws Exception {
    X509Bundle issuer = ca("issuer").buildIssuedBy(root);
    X509Bundle oldIssuer = expired(ca("issuer")).keyPair(issuer.getKeyPair()).buildIssuedBy(root);
    X509Bundle own = member().buildIssuedBy(issuer);
    X509Bundle flat = ca("flat").setPathLengthConstraint(OptionalInt.of(0)).buildSelfSigned();
    X509Bundle shallow = ca("shallow").setPathLengthConstraint(OptionalInt.of(1)).buildSelfSigned();
    X509Bundle detour = ca("detour").buildIssuedBy(shallow);
    CertificateBuilder sameIssuer = ca("issuer").keyPair(issuer.getKeyPair());
    return Stream.of(
        new SetUp("a path that is too long before one that is not")
            .trusting(pem(shallow))
            .server(
                own, sameIssuer.buildIssuedBy(detour), detour, sameIssuer.buildIssuedBy(shallow)),
        new SetUp("a whole chain").server(own, issuer, root),
        new SetUp("a chain out of order").server(own, root, issuer),
        new SetUp("a missing issuer").server(own).bothFail(UNKNOWN_CA),
        new SetUp("an expired issuer").server(own, oldIssuer).bothFail("NotAfter"),
        new SetUp("an expired and a renewed issuer").server(own, oldIssuer, issuer),
        new SetUp("a renewed issuer after the root")
            .server(own, oldIssuer, root, issuer)
            .onlyRondoFails("NotAfter"),
        new SetUp("an issuer that is no CA")
            .through(subject("web").buildIssuedBy(root))
            .bothFail("not a CA"),
        new SetUp("an issuer for clients")
            .through(ca("clients").addExtendedKeyUsageClientAuth().buildIssuedBy(root))
            .bothFail("CN=clients lacks the extended key usage serverAuth"),
        new SetUp("an issuer under a CA that allows none")
            .trusting(pem(flat))
            .through(ca("issuer").buildIssuedBy(flat))
            .bothFail("path length"));
  }

  static Stream<SetUp> clientCertificates() throws Exception {
    X509Bundle other = ca("other").buildSelfSigned();
    X509Bundle issuer = ca("issuer").buildIssuedBy(root);
    X509Bundle forServers = ca("servers").addExtendedKeyUsageServerAuth().buildIssuedBy(root);
    X509Bundle own = user().buildIssuedBy(issuer);
    return Stream.of(
        new SetUp("a client with a renewed issuer")
            .client(
                own,
                expired(ca("issuer")).keyPair(issuer.getKeyPair()).buildIssuedBy(root),
                issuer),
        new SetUp("a client with a cross-signed issuer")
            .client(own, ca("issuer").keyPair(issuer.getKeyPair()).buildIssuedBy(other), issuer),
        new SetUp("a client with an earlier issuer of the same name")
            .client(own, ca("issuer").buildIssuedBy(root), issuer),
        new SetUp("a client of another CA")
            .client(user().buildIssuedBy(other))
            .bothFail("was issued by CN=other"),
        new SetUp("an expired client")
            .client(expired(user()).buildIssuedBy(root))
            .bothFail("was valid until"),
        new SetUp("a client without clientAuth")
            .client(subject("shop").addExtendedKeyUsageServerAuth().buildIssuedBy(root))
            .bothFail("CN=shop lacks the extended key usage clientAuth"),
        new SetUp("a client whose issuer is for servers")
            .client(user().buildIssuedBy(forServers), forServers)
            .bothFail("CN=servers, which lacks the extended key usage clientAuth"),
        new SetUp("an RSA client without digitalSignature")
            .client(
                user().rsa2048().setKeyUsage(true, KeyUsage.keyEncipherment).buildIssuedBy(root)),
        new SetUp("an ECDSA client without digitalSignature")
            .client(user().setKeyUsage(true, KeyUsage.keyAgreement).buildIssuedBy(root)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"trustFiles", "serverCertificates", "serverChains", "clientCertificates"})
  void rondoConnectsOnlyWhereEtcdctlDoesAndOtherwiseNamesTheCause(SetUp setUp) throws IOException {
    save("server", setUp.server);
    CertificateFiles client = save("client", setUp.client);
    Path trusted = write("trusted.pem", setUp.trusted);
    String endpoint = cluster.endpoints().get(0).replace("127.0.0.1", setUp.host);
    Tls tls = Tls.builder().trust(trusted).identity(client.certificate(), client.key()).build();

    Throwable failure = catchThrowable(() -> put(endpoint, tls));

    assertThat(etcdctlConnects(endpoint, trusted, client)).isEqualTo(setUp.etcdctlConnects);
    if (setUp.error == null) {
      assertThat(failure).isNull();
    } else { // this type means that the call has not waited for its timeout
      assertThat(failure)
          .isInstanceOf(MisconfigurationException.class)
          .hasMessageContaining(setUp.error);
      assertThat(failure.getMessage().contains(UNKNOWN_CA))
          .as("advises another CA")
          .isEqualTo(setUp.error.equals(UNKNOWN_CA));
    }
  }

  private static void put(String endpoint, Tls tls) {
    try (Etcd etcd =
        Etcd.builder().endpoints(endpoint).tls(tls).calls(call -> call.timeout(PATIENCE)).build()) {
      etcd.kv().put("key", "value");
    }
  }

  /** Reads gRPC's log, because {@code etcdctl} itself reports a TLS error only at its timeout. */
  private static boolean etcdctlConnects(String endpoint, Path trusted, CertificateFiles client)
      throws IOException {
    Process etcdctl =
        new ProcessBuilder(
                backend.etcdctl().program().toString(),
                "--debug",
                "--dial-timeout=30s",
                "--command-timeout=30s",
                "--endpoints=" + endpoint,
                "--cacert=" + trusted,
                "--cert=" + client.certificate(),
                "--key=" + client.key(),
                "put",
                "key",
                "value")
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = etcdctl.inputReader(UTF_8)) {
      return output
          .lines()
          .filter(line -> line.equals("OK") || TLS_ERROR.matcher(line).find())
          .findFirst()
          .orElseThrow(() -> new AssertionError("etcdctl has failed for another reason"))
          .equals("OK");
    } finally {
      etcdctl.destroyForcibly();
    }
  }

  private static CertificateFiles save(String name, List<X509Bundle> chain) throws IOException {
    return new CertificateFiles(
        write(name + ".pem", pem(chain.toArray(X509Bundle[]::new))),
        write(name + ".key", chain.get(0).getPrivateKeyPEM()));
  }

  private static Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }
}
