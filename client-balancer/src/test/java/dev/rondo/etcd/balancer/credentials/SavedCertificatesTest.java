package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.OpenSsl;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.files.IdentityFiles;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests certificates and passwords in the various formats in which tools and people save them. */
@Timeout(60)
@Slow
class SavedCertificatesTest {
  @TempDir private static Path folder;
  @AutoClose private static final Certificates OTHERS = Certificates.create();
  // Requires a client certificate whose chain leads to root.pem.
  @AutoClose private static ScriptedServer server;

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @BeforeAll
  static void start() throws Exception {
    X509Bundle root = subject("root").rsa2048().setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle issuer = subject("issuer").setIsCertificateAuthority(true).buildIssuedBy(root);
    save("root", root);
    save("issuer", issuer);
    save("own", subject("own").buildIssuedBy(issuer));
    save("server", subject("server").addSanIpAddress("127.0.0.1").buildIssuedBy(root));
    Files.copy(OTHERS.ca(), file("other.pem"));
    join("all.pem", "root.pem issuer.pem own.pem");
    convertWithOpenSsl();
    saveAsWindowsDoes();
    saveTrustStore(root);
    server =
        ScriptedServer.builder()
            .tls(new CertificateFiles(file("server.pem"), file("server.key")))
            .clientAuth(file("root.pem"))
            .start();
  }

  private static CertificateBuilder subject(String name) {
    return new CertificateBuilder().ecp256().subject("CN=" + name);
  }

  private static Path file(String name) {
    return folder.resolve(name);
  }

  private static void save(String name, X509Bundle bundle) throws Exception {
    Files.writeString(file(name + ".pem"), bundle.getCertificatePEM());
    Files.write(file(name + ".der"), bundle.getCertificate().getEncoded());
    Files.writeString(file(name + ".key"), bundle.getPrivateKeyPEM());
  }

  private static Path join(String name, String parts) throws IOException {
    try (OutputStream out = Files.newOutputStream(file(name))) {
      for (String part : parts.split(" ", -1)) {
        Files.copy(file(part), out);
      }
    }
    return file(name);
  }

  private static void convertWithOpenSsl() throws IOException {
    openSsl("text.p7b", "crl2pkcs7 -nocrl -certfile all.pem");
    openSsl("binary.p7b", "crl2pkcs7 -nocrl -certfile all.pem -outform DER");
    openSsl("request.pem", "req -new -key own.key -subj /CN=own");
    openSsl("trusted.pem", "x509 -in root.pem -addreject serverAuth");
    openSsl("sec1.key", "ec -in own.key");
    openSsl("der.key", "pkey -in own.key -outform DER");
    openSsl("converted.key", "pkey -inform DER -in der.key");
    openSsl("encrypted.key", "pkcs8 -topk8 -in own.key -passout pass:sesame");
    openSsl(
        "own.p12",
        "pkcs12 -export -inkey own.key -in own.pem -certfile issuer.pem -passout pass:sesame");
    Files.write(file("cut.der"), Arrays.copyOf(Files.readAllBytes(file("root.der")), 200));
  }

  private static void openSsl(String name, String command) {
    new OpenSsl(folder).file(name, command.split(" "));
  }

  private static void saveAsWindowsDoes() throws IOException {
    String text =
        "\uFEFF" + Files.readString(join("joined", "all.pem own.key")).replaceAll("\\R", "\r\n");
    Files.write(file("utf-8.pem"), text.getBytes(UTF_8));
    Files.write(file("utf-16le.pem"), text.getBytes(UTF_16LE));
    Files.write(file("utf-16be.pem"), text.getBytes(UTF_16BE));
    Files.write(file("unmarked.pem"), text.substring(1).getBytes(UTF_16LE));
    Files.write(file("latin-1.pem"), ("# Zürich\n" + text.substring(1)).getBytes(ISO_8859_1));
    Files.writeString(
        file("mislabelled.p7b"),
        Files.readString(file("text.p7b")).replace(" PKCS7", " CERTIFICATE"));
  }

  private static void saveTrustStore(X509Bundle root) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("root", root.getCertificate());
    try (OutputStream out = Files.newOutputStream(file("root.p12"))) {
      store.store(out, "sesame".toCharArray());
    }
  }

  private static void assertConnects(Tls.Builder tls) {
    try (Connection connection =
        Connection.builder().endpoints(server.endpoint()).tls(tls.build()).build()) {
      connection.awaitReady(PATIENCE);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "own.pem issuer.pem, converted.key",
    "issuer.pem own.pem, own.key",
    "root.pem issuer.pem own.pem, sec1.key",
    "root.pem own.pem other.pem issuer.pem root.pem own.pem, own.key",
    "issuer.der own.der, own.key",
    "text.p7b, own.key",
    "binary.p7b, own.key",
    "mislabelled.p7b, own.key",
    "utf-8.pem, utf-8.pem"
  })
  void aChainWorksInAnyOrderAndForm(String parts, String key) throws IOException {
    assertConnects(
        Tls.builder().trust(file("root.pem")).identity(join("joined", parts), file(key)));
  }

  @ParameterizedTest
  @CsvSource({
    "root.der, 1",
    "text.p7b, 3",
    "binary.p7b, 3",
    "utf-8.pem, 3",
    "root.pem other.pem, 2",
    "other.pem root.der, 2"
  })
  void allCertificatesOfAllFilesAreTrusted(String names, int count) {
    Path[] files = Stream.of(names.split(" ")).map(folder::resolve).toArray(Path[]::new);

    Tls.Builder tls = Tls.builder().trust(files).identity(file("all.pem"), file("own.key"));

    assertThat(tls.build()).asString().contains("trust=" + count + " ");
    assertConnects(tls);
  }

  @ParameterizedTest
  @CsvSource({
    "utf-16le.pem, ''",
    "utf-16be.pem, ''",
    "latin-1.pem, ''",
    "unmarked.pem, ' (it has NUL characters)'"
  })
  void rejectsAFileThatIsNotUtf8(String name, String detail) {
    String message = file(name) + " is not UTF-8 text" + detail + ". Save the file as UTF-8";

    assertThatThrownBy(() -> Tls.builder().trust(file(name))).hasMessage(message);
    assertThatThrownBy(() -> Tls.builder().identity(file("own.pem"), file(name)))
        .hasMessage(message);
  }

  @Test
  void anRsaPssKeyGetsTheTlsOfTheJdk() throws IOException {
    openSsl("pss.pem", "req -x509 -subj /CN=own -newkey rsa-pss -nodes -keyout pss.key");
    Path chain = file("pss.pem");
    Path key = file("pss.key");

    var identity =
        IdentityFiles.read(chain, Files.readAllBytes(chain), key, Files.readAllBytes(key), null);

    assertThat(BoringSslLimits.needsJdkTls(identity)).isTrue();
  }

  @Test
  void rejectsABlockWhoseBodyAloneIsCommentedOut() throws IOException {
    String text = Files.readString(file("root.pem")).replaceAll("(?m)^(?!-)", "#");
    Path half = Files.writeString(file("half.pem"), text);

    assertThatThrownBy(() -> Tls.builder().trust(half)).hasMessageContaining("but is damaged");
  }

  @Test
  void aSecondTrustCallReplacesTheFirstAndLogsAWarning() {
    Tls tls = Tls.builder().trust(file("all.pem")).trust(file("other.pem")).build();

    assertThat(tls).asString().contains("trust=1 ");
    assertThat(log.text()).contains("other.pem] is trusted instead of [" + file("all.pem"));
  }

  @Test
  void trustRejectsAnEmptyListOfFiles() {
    assertThatThrownBy(() -> Tls.builder().trust())
        .hasMessage("trust must be given at least one file");
  }

  @ParameterizedTest
  @CsvSource({
    "root.pem issuer.pem, own.key, does not belong to the certificate",
    "own.key, own.pem, but has BEGIN PRIVATE KEY",
    "request.pem, own.key, but has BEGIN CERTIFICATE REQUEST",
    "own.pem trusted.pem, own.key, but has BEGIN TRUSTED CERTIFICATE",
    "cut.der, own.key, but is damaged",
    "own.der cut.der, own.key, but is damaged",
    "own.p12, own.key, keyStore read PKCS#12",
    "own.der, der.key, openssl pkey -inform DER converts"
  })
  void rejectsAnInvalidFileWithASpecificReason(String parts, String key, String reason)
      throws IOException {
    Path chain = join("joined", parts);

    assertThatThrownBy(() -> Tls.builder().identity(chain, file(key)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"own.pem", "own.der", "own.key", "own.p12"})
  void aFileThatIsStillInBase64GetsAHint(String name) throws IOException {
    byte[] content = Files.readAllBytes(file(name));
    char[] password = "sesame".toCharArray();

    for (Base64.Encoder encoder : List.of(Base64.getEncoder(), Base64.getMimeEncoder())) {
      Path encoded = Files.writeString(file("encoded"), encoder.encodeToString(content) + "\n");
      List<ThrowingCallable> uses =
          List.of(
              () -> Tls.builder().trust(encoded),
              () -> Tls.builder().identity(file("own.pem"), encoded),
              () -> Tls.builder().keyStore(encoded, password));
      for (ThrowingCallable use : uses) {
        assertThatThrownBy(use)
            .hasMessageStartingWith(encoded + " must ")
            .hasMessageEndingWith(
                "but is still encoded in Base64, as in a Kubernetes secret (base64 -d decodes it)");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "MISSING", "no certificate here"})
  void plainTextIsNotMistakenForBase64(String text) throws IOException {
    Path other = Files.writeString(file("text"), text);

    assertThatThrownBy(() -> Tls.builder().trust(other))
        .hasMessageEndingWith(
            "but has none (-----BEGIN must start a line). Pass the certificate file instead");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\n", "\\r\\n"})
  void escapedLineEndsGetAHint(String escape) throws IOException {
    Path chain = escaped("own.pem", escape);
    Path key = escaped("own.key", escape);
    String hint =
        " must hold PEM with real line ends, but has the two characters \\n in their place"
            + " (printf '%b' converts them)";

    assertThatThrownBy(() -> Tls.builder().trust(chain)).hasMessage(chain + hint);
    assertThatThrownBy(() -> Tls.builder().identity(file("own.pem"), key)).hasMessage(key + hint);
  }

  @Test
  void escapedLineEndsDoNotMatterInABlockThatIsNotUsed() throws IOException {
    escaped("own.key", "\\n");

    Tls tls = Tls.builder().trust(join("joined", "root.pem escaped-own.key")).build();

    assertThat(tls).asString().contains("trust=1 ");
  }

  private static Path escaped(String name, String escape) throws IOException {
    return Files.writeString(
        file("escaped-" + name), String.join(escape, Files.readAllLines(file(name))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sesame\n", "\uFEFFsesame\r\n\r\n"})
  void ignoresTrailingNewlinesAndAByteOrderMarkInAPassword(String saved) {
    char[] password = saved.toCharArray();
    Tls.Builder tls = Tls.builder().trustStore(file("root.p12"), password);

    assertConnects(tls.keyStore(file("own.p12"), password));
    assertConnects(tls.identity(file("all.pem"), file("encrypted.key"), password));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sesame \n", "\"sesame\"", "SESAME\n"})
  void spacesQuotesAndCaseArePartOfAPassword(String saved) {
    assertThatThrownBy(() -> Tls.builder().keyStore(file("own.p12"), saved.toCharArray()))
        .hasMessageEndingWith(
            "cannot be opened with the password that was given to keyStore(...)"
                + ". Pass the password with which the file was created");
  }
}
