package dev.rondo.etcd.jetcd.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.testing.CapturedLog;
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
import org.junit.jupiter.params.provider.MethodSource;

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
        row("retryMaxDelay has no effect", builder -> builder.retryMaxDelay(1)),
        row("retryMaxAttempts has no effect", builder -> builder.retryMaxAttempts(0)),
        row(
            "retryChronoUnit has no effect",
            builder -> builder.retryChronoUnit(ChronoUnit.SECONDS)),
        row("keepaliveTime has no effect", builder -> builder.keepaliveTime(null)),
        row("keepaliveTimeout has no effect", builder -> builder.keepaliveTimeout(Duration.ZERO)),
        row("keepaliveWithoutCalls has no effect", builder -> builder.keepaliveWithoutCalls(false)),
        row(
            "loadBalancerPolicy has no effect",
            builder -> builder.loadBalancerPolicy("pick_first")),
        row("connectTimeout has no effect", builder -> builder.connectTimeout(Duration.ZERO)),
        row("lazyInitialization has no effect", builder -> builder.lazyInitialization(false)),
        row("useVertx has no effect", builder -> builder.useVertx()),
        row("discovery has no effect", builder -> builder.discovery(true)),
        row("authority has no effect", builder -> builder.authority("name")),
        row("raised to one second", builder -> builder.retryMaxDuration(Duration.ZERO)),
        row("does not log in", builder -> builder.password(TEXT)),
        row(
            "does not log in",
            builder -> builder.user(ByteSequence.EMPTY).password(ByteSequence.EMPTY)),
        row("used without TLS", builder -> builder.endpoints("https://etcd.test")),
        row("is one endpoint", builder -> builder.target("dns:///etcd.test:2379")));
  }

  /** Returns what jetcd's client has logged, and not connections of other tests. */
  private Stream<String> lines() {
    return log.text().lines().filter(line -> line.contains(Client.class.getName()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unused")
  void aSettingWithoutItsEffectIsLogged(String line, UnaryOperator<ClientBuilder> setting) {
    BuilderSettings.convert(setting.apply(Client.builder().endpoints("http://etcd.test")));

    assertThat(lines()).singleElement().asString().contains(line).doesNotContain(TEXT.toString());
  }

  @Test
  void whatCannotWorkIsRefusedWithoutItsPassword() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Client.builder().target("consul://etcd").build())
        .withMessageContaining("must have the scheme ip, dns, dns+srv, http or https, was consul");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Client.builder().endpoints("http://user:s3 cret@host"))
        .withMessageEndingWith("was \"...@host\"")
        .withNoCause();
  }
}
