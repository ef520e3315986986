package dev.rondo.etcd.integration.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.ConnectionBuilder;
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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        arguments("shop", "sésame", "OK"),
        arguments("spaces", " sésame ", "OK"),
        arguments("line-end", "sésame\n", "OK"),
        arguments("shop", "\"sésame\"", "AUTH_FAILED"),
        arguments("shop", "sésame\n", "AUTH_FAILED"));
  }

  @ParameterizedTest
  @MethodSource("strings")
  void credentialsAreSentOnceAndAsGiven(String user, String password, String result) {
    assertThat(read(guarded.client().user(user, password))).isEqualTo(result);
    assertThat(logins.count()).isEqualTo(1);
    assertThat(log.text()).doesNotContain("sésame");
  }

  static Stream<Arguments> untrimmed() {
    return Stream.of(
        arguments("shop", "sésame\n"),
        arguments("shop\r\n", "sésame"),
        arguments("shop", "\uFEFFsésame"));
  }

  @ParameterizedTest
  @MethodSource("untrimmed")
  void aRejectionPointsOutALineBreakOrAByteOrderMark(String user, String password) {
    try (Etcd etcd = guarded.client().user(user, password).build()) {
      assertThatThrownBy(() -> etcd.kv().get("a/1"))
          .hasMessageContaining("ends with a line break or starts with a byte order mark")
          .hasMessageNotContaining("sésame");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
  void rejectsAPasswordFileThatIsNotUtf8(Charset charset, @TempDir Path folder) throws IOException {
    Path password = Files.write(folder.resolve("password"), "sésame".getBytes(charset));

    assertThatThrownBy(() -> guarded.client().userFrom("shop", password))
        .hasMessage(password + " is not UTF-8 text. Save the file as UTF-8");
  }

  static Stream<Arguments> files() {
    return Stream.of(arguments("", "\n"), arguments("", "\r\n\r\n"), arguments("\uFEFF", "\r\n"));
  }

  @ParameterizedTest
  @MethodSource("files")
  void credentialFilesWithABomOrTrailingNewlinesNeedOnlyOneLogin(
      String before, String after, @TempDir Path folder) throws IOException {
    Path user = Files.writeString(folder.resolve("user"), before + "shop" + after);
    Path password = Files.writeString(folder.resolve("password"), before + "sésame" + after);

    assertThat(read(guarded.client().userFrom(user, password))).isEqualTo("OK");
    assertThat(logins.count()).isEqualTo(1);
  }
}
