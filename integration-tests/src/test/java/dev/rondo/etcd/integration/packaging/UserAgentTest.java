package dev.rondo.etcd.integration.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.UserAgents;
import dev.rondo.etcd.testing.run.FullRun;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the user agent that a server receives. {@code ClassPathTest} has the shaded client. */
@Timeout(120)
@FullRun.BeforeRelease
class UserAgentTest {
  @Test
  void beginsWithRondoAndItsVersion() throws Exception {
    UserAgents.assertAllBeginWith(
        "",
        endpoint -> {
          try (Etcd etcd = Etcd.builder().endpoints(endpoint).build()) {
            etcd.kv().put("key", "value");
          }
        });
  }

  @Test
  void aCustomUserAgentIsPrependedToTheDefault() throws Exception {
    UserAgents.assertAllBeginWith(
        "shop/1.2 ",
        endpoint -> {
          try (Etcd etcd = Etcd.builder().endpoints(endpoint).userAgent("shop/1.2").build()) {
            etcd.kv().put("key", "value");
          }
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "two\nlines", "Bücher"})
  void rejectsAUserAgentThatIsNotAValidHeaderValue(String name) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Etcd.builder().userAgent(name))
        .withMessageStartingWith("userAgent must");
  }

  @Test
  void isTheSameThroughTheApiOfJetcd() throws Exception {
    UserAgents.assertAllBeginWith(
        "",
        endpoint -> {
          try (Client client = Client.builder().endpoints(endpoint).build()) {
            client.getKVClient().get(ByteSequence.from("key", UTF_8)).join();
          }
        });
  }

  @Test
  void isTheSameOnTheModulePath() throws Exception {
    UserAgents.assertAllBeginWith(
        "",
        endpoint -> assertThat(QuickStartJvm.run(List.of(), List.of(endpoint)).code()).isZero());
  }
}
