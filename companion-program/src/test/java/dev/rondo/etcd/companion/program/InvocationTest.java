package dev.rondo.etcd.companion.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.files.GoSyntax;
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
      --members=10                               | members must be 1 to 9, but was 10
      --data-dir                                 | Missing required parameter
      --unsafe-no-fsync=maybe                    | must be true or false, but was maybe
      --log-level=loud                           | Invalid value for option '--log-level'
      --listen-client-urls=http://a:1/v3         | --listen-client-urls takes URLs without a path
      --advertise-client-urls=http://a:1/        | --advertise-client-urls takes URLs without a path
      --listen-peer-urls=a:1                     | takes URLs of the form http://host:port
      --listen-client-urls=http://me:secret@a:1  | takes URLs of the form http://host:port
      --listen-client-urls=http://a:65536        | takes ports up to 65535
      --listen-client-urls=http://a:1,https://b:1 | needs --cert-file and --key-file
      --listen-metrics-urls=https://a:1          | https in --listen-metrics-urls needs --cert-file
      --cors=http://a:1/                         | a CORS origin must be * or of the form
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
      --auto-compaction-retention=1d             | must be a number of hours or a duration such as 30m, but was 1d
      --auto-compaction-mode=revision --auto-compaction-retention=1h | must be a number of revisions
      --initial-cluster=a=http://a:1,b=http://b:1 | use --members to set their number
      --initial-cluster-state existing           | --initial-cluster-state is not supported
      --console-port=65536                       | port must be 0 to 65535
      --console-token=secret                     | --console-token needs --console-port
      --console-port=0 --console-token=secret#   | token must be 1 to 200 characters from
      --front=dns                                | Invalid value for option '--front'
      --front                                    | Missing required parameter
      --front-port=0                             | --front-port needs --front
      --front=requests --front-port=65536        | --front-port: port must be 0 to 65535
      --front=requests --cert-file=a.pem         | --front=requests does not support TLS
      --auto-tls                                 | --auto-tls is not supported
      --max-txn-ops=0                            | --max-txn-ops must be at least 1, but was 0
      --max-request-bytes=-1                     | --max-request-bytes must be at least 1, but was -1
      --auth-token=jwt,priv-key=secret           | --auth-token=jwt is not supported
      --auth-token=secret                        | --auth-token must be simple
      --auth-rules=3.6                           | --auth-rules must be 3.5 or 3.7
      --auth-token-ttl=-1                        | --auth-token-ttl must be at least 0, but was -1
      --config-file                              | Missing required parameter for option '--config-file'
      --listen-metrics-urls                      | Missing required parameter for option '--listen-metrics-urls'
      --cors                                     | Missing required parameter for option '--cors'
      --max-request-bytes                        | Missing required parameter for option '--max-request-bytes'
      --max-txn-ops                              | Missing required parameter for option '--max-txn-ops'
      --auth-token                               | Missing required parameter for option '--auth-token'
      --auth-token-ttl                           | Missing required parameter for option '--auth-token-ttl'
      --auth-rules                               | Missing required parameter for option '--auth-rules'
      --cors --members=3                         | Expected parameter for option '--cors'
      --cert-file=a.pem --cipher-suites=A        | --cipher-suites is not supported
      --initial-cluster=a=http://a:1,,b=http://b:1, | use --members to set their number
      """)
  void rejectsInvalidFlagsAndGivesTheReason(String arguments, String reason) {
    assertThatThrownBy(() -> invocation(arguments, Map.of()).parse().cluster())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @Test
  void reportsAllInvalidFlagsAtOnce() {
    var arguments =
        "--one secret --auto-tls --snapshot-count=many --two --discovery=a --members=3"
            + " --listen-client-urls=a --advertise-client-urls=b --key-file=c --auth-token=jwt"
            + " --quota-backend-bytes=-1 --auto-compaction-retention=1d";

    assertThatThrownBy(() -> invocation(arguments, Map.of("ETCD_PROXY", "on")).parse().cluster())
        .hasMessageContainingAll(
            "unknown flag --one",
            "unknown flag --two",
            "--auto-tls is not supported",
            "--discovery is not supported",
            "--proxy is not supported",
            "--snapshot-count",
            "--listen-client-urls takes",
            "--advertise-client-urls takes",
            "--key-file needs",
            "--auth-token=jwt",
            "quota must be",
            "--auto-compaction-retention must")
        .hasMessageNotContaining("secret")
        .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(12));
  }

  @Test
  void capsMaxRequestBytesWithAWarning() {
    var invocation = invocation("--max-request-bytes=10737418240", Map.of());

    invocation.parse().cluster();

    assertThat(invocation.warnings())
        .containsExactly("--max-request-bytes is lowered to 32 MiB, the companion's maximum");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--max-wals 3",
        "--peer-auto-tls",
        "--enable-v2=false",
        "--enable-v2",
        "--bcrypt-cost=4",
        "--initial-cluster a=http://a:1,",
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
  void environmentVariablesSetFlags(String arguments, boolean isUnsafe) {
    var variables =
        Map.of("ETCD_DATA_DIR", "kept", "ETCD_UNSAFE_NO_FSYNC", "1", "ETCD_MEMBERS", "");

    var data = invocation(arguments, variables).parse().storage().describe();

    assertThat(data).startsWith("kept in " + Path.of("kept").toAbsolutePath());
    assertThat(data.contains("without fsync")).isEqualTo(isUnsafe);
  }

  @Test
  void messagesIncludeEnvironmentVariableNamesButNotTheirValues() {
    var invocation =
        invocation("--members=1", Map.of("ETCD_VERSION", "3.5", "ETCD_NAME", "a", "HOME", "b"));

    assertThat(invocation.parse().printHelpIfRequested()).isFalse();
    assertThat(invocation.warnings())
        .containsExactly("the variable ETCD_VERSION is ignored: there is no such setting");
    assertThat(invocation.explain(new IllegalArgumentException("no")))
        .endsWith("These environment variables also set flags: ETCD_NAME.");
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
  void parsesGoDurations(String text, Duration duration) {
    assertThat(GoSyntax.duration(text)).isEqualTo(duration);
  }

  @Test
  void listensOnLoopbackByDefault() {
    assertThat(new MemberFlags().listenUrls(0, false)).hasToString("[http://127.0.0.1:2379]");
  }

  @Test
  void theBannerSaysWhenOtherMachinesMayConnect() {
    var urls =
        new Banner.ServedUrls(List.of("http://0.0.0.0:2379"), List.of(), List.of(), List.of());

    assertThat(Banner.of(new ServerFlags(new Findings()), urls, Optional.empty()))
        .contains("other machines may connect", "etcdctl --endpoints=http://127.0.0.1:2379 put")
        .contains("  endpoints  http://127.0.0.1:2379");
  }

  @Test
  void theBannerShowsTheLoadBalancerUrl() {
    var front = List.of("http://0.0.0.0:23790");
    var urls = new Banner.ServedUrls(List.of("http://0.0.0.0:2379"), List.of(), List.of(), front);

    assertThat(Banner.of(new ServerFlags(new Findings()), urls, Optional.empty()))
        .contains("  front      http://127.0.0.1:23790", "(0.0.0.0:2379, 0.0.0.0:23790)")
        .contains("etcdctl --endpoints=http://127.0.0.1:23790 put");
  }

  private static Invocation invocation(String arguments, Map<String, String> environment) {
    return new Invocation(List.of(arguments.split(" ", -1)), environment);
  }
}
