package dev.rondo.etcd.companion.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvocationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      --no-such-flag=secret                      | unknown flag --no-such-flag
      --members=ten                              | Invalid value for option '--members'
      --members=10                               | members must be 1 to 9, was 10
      --data-dir                                 | Missing required parameter
      --unsafe-no-fsync=maybe                    | must be true or false, was maybe
      --log-level=loud                           | Invalid value for option '--log-level'
      --listen-client-urls=http://a:1/v3         | --listen-client-urls takes URLs without a path
      --advertise-client-urls=http://a:1/        | --advertise-client-urls takes URLs without a path
      --listen-peer-urls=a:1                     | takes URLs of the form http://host:port
      --listen-client-urls=http://me:secret@a:1  | takes URLs of the form http://host:port
      --listen-client-urls=http://a:65536        | takes ports up to 65535
      --listen-client-urls=http://a:1,http://b:1 | takes one URL, or one for each member
      --listen-client-urls=https://a:1           | needs --cert-file and --key-file
      --cert-file=a.pem                          | --cert-file needs --key-file
      --key-file=a.key                           | --key-file needs --cert-file
      --cert-file=a.pem --key-file=a.key         | cannot read a.pem
      --trusted-ca-file=a.pem                    | --trusted-ca-file needs --cert-file
      --client-cert-auth                         | --client-cert-auth needs --trusted-ca-file
      --quota-backend-bytes=-1                   | quota must be positive
      --snapshot-count=-1                        | must be at least 1
      --election-timeout=100                     | heartbeat must be at most half
      --watch-progress-notify-interval=5         | must be a duration such as 5s
      --auto-compaction-retention=1d             | must be hours or a time such as 30m, was 1d
      --auto-compaction-mode=revision --auto-compaction-retention=1h | must be a number of revisions
      --initial-cluster=a=http://a:1,b=http://b:1 | --members 3 starts three
      --initial-cluster-state existing           | --initial-cluster-state is refused
      --console-port=65536                       | port must be 0 to 65535
      --console-token=secret                     | --console-token needs --console-port
      --console-port=0 --console-token=secret#   | token must be 1 to 200 of the characters
      --auto-tls                                 | --auto-tls is refused
      --max-txn-ops 1000                         | the limit is always 128
      """)
  void refusesWithTheReason(String arguments, String reason) {
    assertThatThrownBy(() -> invocation(arguments, Map.of()).parse().cluster())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--max-wals 3",
        "--peer-auto-tls",
        "--enable-v2=false",
        "--initial-cluster a=http://a:1,a=http://a:2",
        "--initial-cluster-state new"
      })
  void warnsOfAFlagWithoutEffect(String arguments) {
    var invocation = invocation(arguments, Map.of());

    invocation.parse();

    assertThat(invocation.warnings())
        .singleElement()
        .asString()
        .startsWith(arguments.split("[ =]", 2)[0] + " is ignored: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-log-level warn", "-log-level=warn", "--log-level warn"})
  void aFlagWithOneDashOrTwoOverridesItsVariable(String arguments) {
    var flags = invocation(arguments, Map.of("ETCD_LOG_LEVEL", "debug")).parse();

    assertThat(flags.logLevel()).isEqualTo(LogLevel.WARN);
  }

  @ParameterizedTest
  @CsvSource({"--name=a, true", "--unsafe-no-fsync, true", "--unsafe-no-fsync=false, false"})
  void variablesSetFlags(String arguments, boolean isUnsafe) {
    var variables =
        Map.of("ETCD_DATA_DIR", "kept", "ETCD_UNSAFE_NO_FSYNC", "1", "ETCD_MEMBERS", "");

    var data = invocation(arguments, variables).parse().storage().describe();

    assertThat(data).startsWith("kept in " + Path.of("kept").toAbsolutePath());
    assertThat(data.contains("without fsync")).isEqualTo(isUnsafe);
  }

  @Test
  void namesVariablesButNotTheirValues() {
    var invocation =
        invocation("--members=1", Map.of("ETCD_VERSION", "3.5", "ETCD_NAME", "a", "HOME", "b"));

    assertThat(invocation.parse().printHelpIfRequested()).isFalse();
    assertThat(invocation.warnings())
        .containsExactly("the variable ETCD_VERSION is ignored: there is no such setting");
    assertThat(invocation.explain(new IllegalArgumentException("no")))
        .endsWith("These variables set flags too: ETCD_NAME.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      http://my_etcd:2379              | [http://my_etcd:2383]
      http://[::1]:0                   | [http://[::1]:0]
      http://a:1,http://b:1,http://c:1 | [http://c:1]
      http://a:1,http://b:1            | [http://a:5, http://b:5]
      """)
  void findsTheUrlsOfTheThirdMember(String list, String urls) {
    assertThat(MemberUrl.select("--flag", list, 2, 3)).hasToString(urls);
  }

  @ParameterizedTest
  @CsvSource({"1h30m, PT1H30M", "1.5s, PT1.5S", "250ms, PT0.25S"})
  void readsDurationsOfGo(String text, Duration duration) {
    assertThat(GoSyntax.duration(text)).isEqualTo(duration);
  }

  @Test
  void listensOnLoopbackByDefault() {
    assertThat(new MemberFlags().listenUrl(0, false)).hasToString("http://127.0.0.1:2379");
  }

  @Test
  void theBannerSaysWhenOtherMachinesMayConnect() {
    assertThat(Banner.of(new ServerFlags(), List.of("http://0.0.0.0:2379"), Optional.empty()))
        .contains("other machines may connect", "etcdctl --endpoints=http://127.0.0.1:2379 put");
  }

  private static Invocation invocation(String arguments, Map<String, String> environment) {
    return new Invocation(List.of(arguments.split(" ", -1)), environment);
  }
}
