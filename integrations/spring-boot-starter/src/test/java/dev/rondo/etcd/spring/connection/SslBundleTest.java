package dev.rondo.etcd.spring.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests which certificate a server receives from an SSL bundle, and the errors for bad bundles. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class SslBundleTest {
  private static final String PEM = "spring.ssl.bundle.pem.etcd.";
  private static final String JKS = "spring.ssl.bundle.jks.etcd.";
  private static final String PASSWORD = "sesame";

  @AutoClose private static final Certificates CERTIFICATES = Certificates.create();
  @AutoClose private ScriptedServer server;
  @TempDir private Path folder;

  @BeforeEach
  void start() {
    server =
        ScriptedServer.builder().tls(CERTIFICATES.member(0)).clientAuth(CERTIFICATES.ca()).start();
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
  }

  private SpringApplicationBuilder shop(String... properties) {
    return Shop.on(List.of(server.endpoint()), "rondo.etcd.ssl.bundle=etcd").properties(properties);
  }

  private SpringApplicationBuilder withPem(Path certificate, Path key) {
    return shop(
        PEM + "truststore.certificate=" + CERTIFICATES.ca(),
        PEM + "keystore.certificate=" + certificate,
        PEM + "keystore.private-key=" + key);
  }

  private SpringApplicationBuilder withKeysOf(String... users) throws Exception {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    for (String user : users) {
      CertificateFiles files = CERTIFICATES.client(user);
      Certificate[] chain =
          PemContent.load(files.certificate()).getCertificates().toArray(Certificate[]::new);
      keys.setKeyEntry(
          user, PemContent.load(files.key()).getPrivateKey(), PASSWORD.toCharArray(), chain);
    }
    keys.setCertificateEntry("ca", PemContent.load(CERTIFICATES.ca()).getCertificates().get(0));
    Path file = folder.resolve("keys.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      keys.store(out, PASSWORD.toCharArray());
    }
    return shop(
        JKS + "keystore.location=" + file,
        JKS + "keystore.password=" + PASSWORD,
        JKS + "truststore.location=" + file,
        JKS + "truststore.password=" + PASSWORD);
  }

  /** Makes a call, and returns the subject of the client certificate that the server has seen. */
  private String userOf(Shop shop) {
    shop.etcd().kv().get("key");
    var calls = server.calls(KVGrpc.getRangeMethod());
    return calls
        .get(calls.size() - 1)
        .clientCertificate()
        .orElseThrow()
        .getSubjectX500Principal()
        .getName();
  }

  @ParameterizedTest
  @CsvSource({"shop, CN=shop", "root, CN=root", "ROOT, CN=root"})
  void theAliasSelectsTheKey(String alias, String user) throws Exception {
    try (Shop shop =
        Shop.start(withKeysOf("shop", "root").properties(JKS + "key.alias=" + alias))) {
      assertThat(userOf(shop)).isEqualTo(user);
    }
  }

  @ParameterizedTest
  @CsvSource({"key.alias=", "protocol=TLSv1.2"})
  void aSingleKeyNeedsNoAlias(String property) throws Exception {
    try (Shop shop = Shop.start(withKeysOf("shop").properties(JKS + property))) {
      assertThat(userOf(shop)).isEqualTo("CN=shop");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          key.alias=                 | has the keys [root, shop]. Set key.alias
          key.alias=ca               | has the keys [root, shop]. Set key.alias
          key.alias=other            | has the keys [root, shop]. Set key.alias
          protocol=TLSv1.2           | sets protocol, and has several keys
          keystore.password=hunter2  | has a keystore that Spring cannot load
          truststore.location=/no.p12 | has a truststore that Spring cannot load (FileNotFoundException)
          """)
  void rejectsABundleThatCannotBeUsedAtStartup(String property, String reason) throws Exception {
    assertThat(Shop.failureOf(withKeysOf("shop", "root").properties(JKS + property)))
        .contains("rondo.etcd.ssl.bundle: the SSL bundle etcd " + reason)
        .doesNotContain(PASSWORD, "hunter2");
  }

  @Test
  void aChainThatIsNotOnePathNeedsAKeyStoreOfTheTypeJks() throws IOException {
    CertificateFiles own = CERTIFICATES.client("shop");
    Path chain =
        Files.writeString(
            folder.resolve("chain.pem"),
            Files.readString(own.certificate())
                + Files.readString(CERTIFICATES.foreignCa())
                + Files.readString(CERTIFICATES.ca()));

    assertThat(Shop.failureOf(withPem(chain, own.key())))
        .contains("Certificate chain is not valid");
    try (Shop shop =
        Shop.start(
            withPem(chain, own.key())
                .properties(PEM + "keystore.type=JKS", PEM + "key.password=any"))) {
      assertThat(userOf(shop)).isEqualTo("CN=shop");
    }
  }

  @Test
  void rejectsAWrongKeyPasswordAtStartup() throws Exception {
    assertThat(Shop.failureOf(withKeysOf("shop").properties(JKS + "key.password=hunter2")))
        .contains("Correct key.password")
        .doesNotContain(PASSWORD, "hunter2");
  }

  @Test
  void rejectsAKeyOfAnotherCertificateAtStartup() {
    var mixed =
        withPem(CERTIFICATES.client("shop").certificate(), CERTIFICATES.client("root").key());

    assertThat(Shop.failureOf(mixed))
        .contains(
            "the private key does not belong to the certificate. Correct the bundle's keystore");
  }

  @Test
  void keepsTheCurrentCertificateUntilItsKeyHasBeenReplacedToo(CapturedOutput log)
      throws IOException {
    CertificateFiles next = CERTIFICATES.client("next");
    Path certificate =
        Files.copy(CERTIFICATES.client("shop").certificate(), folder.resolve("own.pem"));
    Path key = Files.copy(CERTIFICATES.client("shop").key(), folder.resolve("own.key"));
    var reloading =
        withPem(certificate, key)
            .properties(
                PEM + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=100ms");

    try (Shop shop = Shop.start(reloading)) {
      Files.write(certificate, Files.readAllBytes(next.certificate()));
      await().untilAsserted(() -> assertThat(log).contains("cannot use the reloaded SSL bundle"));
      assertThat(userOf(shop)).isEqualTo("CN=shop");

      Files.write(key, Files.readAllBytes(next.key()));
      await().until(() -> userOf(shop).equals("CN=next"));
    }
  }

  @Test
  void usesTheManagersOfABundleThatIsRegisteredInCode() {
    CertificateFiles own = CERTIFICATES.client("shop");
    var stores =
        new PemSslStoreBundle(
            PemSslStoreDetails.forCertificate(own.certificate().toString())
                .withPrivateKey(own.key().toString()),
            PemSslStoreDetails.forCertificate(CERTIFICATES.ca().toString()));
    SslManagerBundle standard = SslManagerBundle.from(stores, null);
    var managers =
        SslManagerBundle.of(standard.getKeyManagerFactory(), standard.getTrustManagerFactory());
    var unused =
        new PemSslStoreBundle(
            null, PemSslStoreDetails.forCertificate(CERTIFICATES.foreignCa().toString()));
    SslBundles bundles =
        new DefaultSslBundleRegistry("etcd", SslBundle.of(unused, null, null, null, managers));

    try (Shop shop =
        Shop.start(
            shop()
                .initializers(
                    context -> context.getBeanFactory().registerSingleton("bundles", bundles)))) {
      assertThat(userOf(shop)).isEqualTo("CN=shop");
    }
  }

  @Test
  void aRejectedCertificateIsDescribedWithAdviceForSpring() {
    CertificateFiles expired = CERTIFICATES.expiredClient();

    assertFails(
        withPem(expired.certificate(), expired.key()),
        "CN=expired was valid until",
        "the keystore of the SSL bundle");
  }

  @Test
  void anUnknownCaGetsAdviceForSpringEvenWithoutABundle() {
    assertFails(
        Shop.on(List.of(server.endpoint())),
        "the truststore of the SSL bundle",
        "rondo.etcd.ssl.bundle");
  }

  @Test
  void aWrongNameGetsAdviceForSpring() {
    CertificateFiles own = CERTIFICATES.client();

    assertFails(
        withPem(own.certificate(), own.key()).properties("rondo.etcd.ssl.server-name=other.test"),
        "rondo.etcd.ssl.server-name");
  }

  private static void assertFails(SpringApplicationBuilder application, String... texts) {
    try (Shop shop = Shop.start(application)) {
      assertThatThrownBy(() -> shop.etcd().kv().get("key"))
          .isInstanceOf(MisconfigurationException.class)
          .hasMessageContainingAll(texts)
          .hasMessageNotContaining("Tls.Builder");
    }
  }
}
