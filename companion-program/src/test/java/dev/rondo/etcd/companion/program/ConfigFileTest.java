package dev.rondo.etcd.companion.program;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ConfigFileTest {
  @TempDir private Path folder;

  /** etcd 3.5.16 reads all of these. */
  static Stream<byte[]> waysToSaveIt() {
    return Stream.concat(
        Stream.of(
                "log-level: warn\nmax-wals: 1\n",
                "log-level: warn\r\nmax-wals: 1\r\n",
                "\uFEFFlog-level: warn\n",
                "# \uD83D\uDE00\r\nname:\t\t'a'\t\r\nlog-level:\twarn\t# quiet\r\n",
                "Log-Level: 'warn'",
                "log-level: debug\nlog-level: warn\n",
                "log-level: warn\n---\nlog-level: debug\n",
                "quiet: &level warn\nlog-level: *level\n",
                "{\n\t\"log-level\": \"warn\"\n}\n",
                "log-level: warn\nquota-backend-bytes: 8e9\nsnapshot-count: 10_000\npre-vote: no\n",
                "log-level: warn\nexperimental-watch-progress-notify-interval: 5000000000\n")
            .map(text -> text.getBytes(UTF_8)),
        Stream.of("log-level: warn\n".getBytes(UTF_16)));
  }

  @ParameterizedTest
  @MethodSource("waysToSaveIt")
  void readsAFileHoweverItWasSaved(byte[] contents) throws IOException {
    var flags = invocation(contents).parse();

    flags.cluster();

    assertThat(flags.logLevel()).isEqualTo(LogLevel.WARN);
  }

  @Test
  void aFileThatListsEverySettingStartsACluster() throws IOException {
    var text =
        """
        name: filed
        data-dir:
        wal-dir:
        quota-backend-bytes: 0
        listen-client-urls: http://127.0.0.1:0
        initial-advertise-peer-urls: http://filed.invalid:2380
        initial-cluster:
        initial-cluster-state: 'new'
        cors:
        proxy: 'off'
        enable-v2: true
        log-outputs: [stderr]
        auto-compaction-retention: "1"
        cipher-suites: [TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384]
        client-transport-security:
          cert-file:
          client-cert-auth: false
          auto-tls: false
        peer-transport-security:
          cert-file: peer.pem
          auto-tls: true
        """;
    var invocation = invocation(text.getBytes(UTF_8));

    try (var cluster = invocation.parse().cluster().start()) {
      assertThat(cluster.member(0).name()).isEqualTo("filed");
      assertThat(cluster.member(0).peerUrl()).isEqualTo("http://filed.invalid:2380");
    }
    assertThat(invocation.warnings()).noneMatch(warning -> warning.contains("no such key"));
  }

  @Test
  void theFileOverridesEtcdFlagsButNotCompanionFlags() throws IOException {
    var invocation =
        invocation("name: a".getBytes(UTF_8), "drill", "--log-level=warn", "--clients=7");

    assertThat(invocation.parse().logLevel()).isEqualTo(LogLevel.INFO);
    assertThat(invocation.drillSettings().orElseThrow().clients()).isEqualTo(7);
    assertThat(invocation.warnings())
        .containsExactly(
            "--log-level is ignored because --config-file is set, as in etcd; set it in the file"
                + " instead");
  }

  @Test
  void theAuthRulesFlagAppliesBesideAFile() throws IOException {
    var invocation = invocation("name: a".getBytes(UTF_8), "--auth-rules=3.6");

    assertThatThrownBy(() -> invocation.parse().cluster())
        .hasMessageContaining("--auth-rules must be 3.5 or 3.7");
    assertThat(invocation.warnings()).isEmpty();
  }

  @Test
  void unknownKeysAreIgnoredWithAWarning() throws IOException {
    var text = "nmae: a\ncert-file: a.pem\nhelp: true\nclient-transport-security: {name: a}\n";
    var invocation = invocation(text.getBytes(UTF_8));

    invocation.parse().cluster();

    assertThat(invocation.warnings())
        .containsExactly(
            "nmae in the config file is ignored: there is no such key",
            "cert-file in the config file is ignored: it must be nested under"
                + " client-transport-security",
            "help in the config file is ignored: there is no such key",
            "client-transport-security.name in the config file is ignored: there is no such key");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      client-transport-security:~\tkey-file: secret | line 2: indent with spaces, not with tabs
      name: "secret                                 | is not valid YAML
      name: secret\u00e9                            | is not text in UTF-8 or UTF-16
      ETCD_NAME=secret                              | must have lines of the form key: value
      name: !!java.io.File secret                   | is not valid YAML
      name: 010                                     | name in the config file must be in quotes
      name: {a: secret}                             | name in the config file must be a single value
      log-outputs: &itself [[*itself]]              | must be a single value
      client-transport-security: secret             | must contain nested keys
      snapshot-count: many                          | '--snapshot-count'
      client-transport-security: {auto-tls: yes}    | --auto-tls is not supported
      client-transport-security: {cert-file: a.pem} | --cert-file needs --key-file
      """)
  void rejectsAnInvalidFileAndGivesTheReason(String text, String reason) throws IOException {
    var invocation = invocation(text.replace('~', '\n').getBytes(ISO_8859_1));

    assertThatThrownBy(() -> invocation.parse().cluster())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @Test
  void reportsThePathOfAMissingFile() {
    var file = folder.resolve("missing.yml").toString();
    var invocation = new Invocation(List.of(), Map.of("ETCD_CONFIG_FILE", file));

    assertThatThrownBy(() -> invocation.parse().cluster())
        .hasMessage("the config file " + file + " does not exist");
  }

  private Invocation invocation(byte[] contents, String... more) throws IOException {
    var arguments = new ArrayList<>(List.of(more));
    arguments.add("--config-file=" + Files.write(folder.resolve("etcd.yml"), contents));
    return new Invocation(arguments, Map.of());
  }
}
