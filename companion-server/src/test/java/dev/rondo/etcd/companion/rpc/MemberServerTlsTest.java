package dev.rondo.etcd.companion.rpc;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import io.grpc.Channel;
import io.grpc.netty.GrpcSslContexts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
class MemberServerTlsTest {
  private static Certificates certificates;
  private static Certificates foreign;
  private TestServer ours;

  @BeforeAll
  static void createCertificates() {
    certificates = Certificates.create();
    foreign = Certificates.create();
  }

  @AfterAll
  static void deleteCertificates() {
    certificates.close();
    foreign.close();
  }

  @AfterEach
  void stop() throws Exception {
    if (ours != null) {
      ours.close();
    }
  }

  @Test
  void servesClientsThatTrustItsCa() throws Exception {
    ours = TestServer.start(tls(Optional.empty()));

    assertServes(client(certificates.ca(), null));
  }

  @Test
  void servesClientsWithACertificateWhereOneIsNeeded() throws Exception {
    ours = TestServer.start(tls(Optional.of(certificates.ca())));

    assertServes(client(certificates.ca(), certificates.client()));
  }

  @Test
  void rejectsClientsWithoutACertificateAndKeepsServingOthers() throws Exception {
    ours = TestServer.start(tls(Optional.of(certificates.ca())));
    var good = client(certificates.ca(), certificates.client());
    assertServes(good);

    assertRefused(client(certificates.ca(), null));

    assertServes(good);
  }

  @Test
  void rejectsClientsWithAnUntrustedCertificateAndKeepsServingOthers() throws Exception {
    ours = TestServer.start(tls(Optional.of(certificates.ca())));
    var good = client(certificates.ca(), certificates.client());
    assertServes(good);

    assertRefused(client(certificates.ca(), foreign.client()));

    assertServes(good);
  }

  @Test
  void rejectsPlaintextClients() throws Exception {
    ours = TestServer.start(tls(Optional.empty()));

    assertRefused(ours.client());

    assertServes(client(certificates.ca(), null));
  }

  @Test
  void aNewTlsConnectionStallsWhileTheServerIsPaused() throws Exception {
    ours = TestServer.start(tls(Optional.empty()));
    ours.server.pause();

    var held = KVGrpc.newFutureStub(client(certificates.ca(), null)).put(put());
    assertThatThrownBy(() -> held.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    ours.server.resume();

    assertThat(held.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo(PutResponse.getDefaultInstance());
  }

  @Test
  void rejectsASwappedCertificateAndKeyWithoutRevealingTheKey() throws Exception {
    var member = certificates.member(0);

    assertThatThrownBy(() -> ServerTls.read(member.key(), member.certificate(), Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(member.key() + " must hold certificates")
        .hasMessageNotContaining(Files.readAllLines(member.key()).get(1));
  }

  @Test
  void refusesACertificateWithoutItsKey() {
    var certificate = certificates.member(0).certificate();
    var otherKey = certificates.client().key();

    assertThatThrownBy(() -> ServerTls.read(certificate, otherKey, Optional.empty()))
        .hasMessageContaining("does not belong to the certificate");
    assertThatThrownBy(() -> ServerTls.read(certificate, certificate, Optional.empty()))
        .hasMessageContaining("must hold a private key in PEM form, but has none");
  }

  @ParameterizedTest
  @CsvSource({
    "RSA, genrsa -traditional 2048",
    "EC, ecparam -genkey -name prime256v1",
    "EC, ecparam -genkey -name secp384r1 -noout"
  })
  void servesWithTheOlderFormsOfKeys(String form, String generate, @TempDir Path folder)
      throws Exception {
    var key = Files.writeString(folder.resolve("key"), openssl(generate));
    var selfSigned =
        openssl("req -x509 -subj /CN=m -addext subjectAltName=IP:127.0.0.1 -key", key.toString());
    var certificate = Files.writeString(folder.resolve("certificate"), selfSigned);
    assertThat(key).content().contains("BEGIN " + form + " PRIVATE KEY");

    ours = TestServer.start(ServerTls.read(certificate, key, Optional.empty()));

    assertServes(client(certificate, null));
  }

  private static String openssl(String words, String... more) {
    var arguments = Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more));
    return OutsideProgram.OPENSSL.run(arguments.toArray(String[]::new));
  }

  private static ServerTls tls(Optional<Path> clientCa) {
    var member = certificates.member(0);
    return ServerTls.read(member.certificate(), member.key(), clientCa);
  }

  private Channel client(Path ca, @Nullable CertificateFiles certificate) throws Exception {
    var context = GrpcSslContexts.forClient().trustManager(ca.toFile());
    if (certificate != null) {
      context.keyManager(certificate.certificate().toFile(), certificate.key().toFile());
    }
    return ours.closing(ours.clientBuilder().sslContext(context.build()).build());
  }

  private static PutRequest put() {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
  }

  private static void assertServes(Channel channel) {
    assertThatCode(() -> send(channel)).doesNotThrowAnyException();
  }

  private static void assertRefused(Channel channel) {
    assertThatThrownBy(() -> send(channel)).hasMessageStartingWith("UNAVAILABLE");
  }

  private static void send(Channel channel) {
    KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .put(put());
  }
}
