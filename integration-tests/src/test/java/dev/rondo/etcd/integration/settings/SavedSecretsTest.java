package dev.rondo.etcd.integration.settings;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.UserPassword;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Logs in to etcd with names and passwords as editors and shells save them. */
@Timeout(60)
class SavedSecretsTest {
  @AutoClose private static Guarded guarded;
  @AutoClose private static Etcd root;

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final Guarded.Logins logins = new Guarded.Logins();

  @BeforeAll
  static void start() {

    guarded = Guarded.start(EtcdBackend.any());
    root = guarded.root();
    addUser("shop", "sésame");
    addUser("spaces", " sésame ");
    addUser("line-end", "sésame\n");
  }

  private static void addUser(String user, String password) {
    root.auth().addUser(user, password);
    root.auth().grantRole(user, "a");
  }

  private String read(ConnectionBuilder<Etcd> builder) {
    try (Etcd etcd = builder.grpc(logins.tuning()).build()) {
      etcd.kv().get("a/1");
      return "OK";
    } catch (EtcdException e) {
      return e.code().name();
    }
  }

  static Stream<Arguments> strings() {
    return Stream.of(
        arguments("shop", "sésame", "OK", 1),
        arguments("shop", "sésame\n", "OK", 2),
        arguments("shop\n", "sésame", "OK", 2),
        arguments("shop\r\n", "sésame\r\n\r\n", "OK", 2),
        arguments("\uFEFFshop\r", "\uFEFFsésame", "OK", 2),
        arguments("spaces\n", " sésame \n", "OK", 2),
        arguments("line-end", "sésame\n", "OK", 1),
        arguments("shop", "sésame \r\n", "AUTH_FAILED", 2),
        arguments("shop", "\"sésame\"", "AUTH_FAILED", 1),
        arguments("shop", "\n", "AUTH_FAILED", 1));
  }

  @ParameterizedTest
  @MethodSource("strings")
  void credentialsAreTriedAsGivenAndThenWithoutTrailingNewlines(
      String user, String password, String result, int requests) {
    assertThat(read(guarded.client().user(user, password))).isEqualTo(result);
    assertThat(logins.count()).isEqualTo(requests);
    assertThat(log.text()).doesNotContain("sésame");
  }

  @Test
  void aSupplierMayReturnCredentialsWithTrailingNewlines() {
    var builder = guarded.client().userFrom(() -> UserPassword.of("shop\n", "sésame\n"));

    assertThat(read(builder)).isEqualTo("OK");
  }

  @Test
  void theNextLoginFirstTriesThePasswordFormThatWasAccepted() {
    addUser("again", "sésame");
    try (Etcd etcd = guarded.client().user("again", "sésame\n").grpc(logins.tuning()).build()) {
      etcd.kv().get("a/1");

      root.auth().changePassword("again", "sésame"); // revokes the token
      etcd.kv().get("a/1");

      assertThat(logins.count()).isEqualTo(3);
    }
  }

  static Stream<Arguments> files() {
    return Stream.of(
        arguments("", "\n", UTF_8),
        arguments("", "\r\n\r\n", UTF_8),
        arguments("\uFEFF", "\r\n", UTF_8),
        arguments("\uFEFF", "\r\n", UTF_16LE),
        arguments("\uFEFF", "", UTF_16BE));
  }

  @ParameterizedTest
  @MethodSource("files")
  void credentialFilesWithABomOrTrailingNewlinesNeedOnlyOneLogin(
      String before, String after, Charset charset, @TempDir Path folder) throws IOException {
    Path user = Files.write(folder.resolve("user"), (before + "shop" + after).getBytes(charset));
    Path password =
        Files.write(folder.resolve("password"), (before + "sésame" + after).getBytes(charset));

    assertThat(read(guarded.client().userFrom(user, password))).isEqualTo("OK");
    assertThat(logins.count()).isEqualTo(1);
  }
}
