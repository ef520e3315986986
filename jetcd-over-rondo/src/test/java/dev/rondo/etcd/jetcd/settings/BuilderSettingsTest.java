package dev.rondo.etcd.jetcd.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.SystemProperty;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a setting of jetcd's builder that does not work says so. */
class BuilderSettingsTest {
  private static final ByteSequence TEXT = ByteSequence.from("s3cret", UTF_8);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private static Arguments row(String line, UnaryOperator<ClientBuilder> setting) {
    return Arguments.of(line, setting);
  }

  static Stream<Arguments> unused() {
    return Stream.of(
        row("retryDelay has no effect", builder -> builder.retryDelay(1)),
        row(
            "loadBalancerPolicy has no effect",
            builder -> builder.loadBalancerPolicy("pick_first")),
        row("connectTimeout has no effect", builder -> builder.connectTimeout(Duration.ZERO)),
        row("lazyInitialization has no effect", builder -> builder.lazyInitialization(false)),
        row("useVertx has no effect", builder -> builder.useVertx()),
        row("discovery has no effect", builder -> builder.discovery(true)),
        row("does not authenticate", builder -> builder.password(TEXT)),
        row(
            "does not authenticate",
            builder -> builder.user(ByteSequence.EMPTY).password(ByteSequence.EMPTY)),
        row("is one endpoint", builder -> builder.target("dns:///etcd.test:2379")));
  }

  /** Returns what jetcd's client has logged, and not connections of other tests. */
  private Stream<String> lines() {
    return log.text().lines().filter(line -> line.contains(Client.class.getName()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unused")
  void logsASettingThatDoesNotHaveItsUsualEffect(
      String line, UnaryOperator<ClientBuilder> setting) {
    BuilderSettings.convert(setting.apply(Client.builder().endpoints("http://etcd.test")));

    assertThat(lines()).singleElement().asString().contains(line).doesNotContain(TEXT.toString());
  }

  @Test
  void settingsThatWorkAreNotLogged() {
    Client.builder()
        .endpoints("http://127.0.0.1:1")
        .retryMaxDuration(Duration.ZERO)
        .retryMaxAttempts(Integer.MAX_VALUE)
        .retryMaxDelay(Long.MAX_VALUE)
        .retryChronoUnit(ChronoUnit.FOREVER)
        .keepaliveTime(ChronoUnit.FOREVER.getDuration())
        .keepaliveTimeout(null)
        .keepaliveWithoutCalls(null)
        .authority("[::1]:2379")
        .build()
        .close();

    assertThat(lines()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"500ms,PT0.5S", "10s,PT10S", "' 2 M ',PT2M", "1h,PT1H", "PT1.5S,PT1.5S", "'',P365D"})
  void parsesATimeoutWithAUnitSuffixOrInIsoFormat(String text, Duration timeout) {
    try (var property = SystemProperty.set("rondo.jetcd.timeout", text)) {
      assertThat(BridgeProperties.timeout()).isEqualTo(timeout);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"10", "0s", "-1s", "PT-1S", "ten"})
  void rejectsAMalformedOrNonPositiveTimeout(String text) {
    try (var property = SystemProperty.set("rondo.jetcd.timeout", text)) {
      assertThatIllegalArgumentException()
          .isThrownBy(Client.builder().endpoints("http://etcd.test")::build)
          .withMessageStartingWith("rondo.jetcd.timeout must be a positive duration, such as 500ms")
          .withMessageEndingWith("was " + text);
    }
  }

  @Test
  void rejectsAnInvalidTargetEndpointOrAuthorityWithoutRevealingAPassword() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Client.builder().target("consul://etcd").build())
        .withMessageContaining("scheme must be ip, dns, dns+srv, http or https, but was consul");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Client.builder().endpoints("http://user:s3 cret@host"))
        .withMessageEndingWith("was \"http://***@host\"")
        .withNoCause();
    assertThatIllegalArgumentException()
        .isThrownBy(
            Client.builder().endpoints("http://etcd.test").authority("me:s3cret@host")::build)
        .withMessage("authority must be a host, with or without a port");
  }
}
