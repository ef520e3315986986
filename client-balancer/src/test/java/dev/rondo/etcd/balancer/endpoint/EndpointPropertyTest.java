package dev.rondo.etcd.balancer.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.parser.ParserContract;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class EndpointPropertyTest extends ParserContract {
  @Override
  protected List<byte[]> samples() {
    return utf8(
        "http://192.0.2.1:2379",
        "HTTPS://Etcd_1.invalid/",
        "http://[2001:DB8::1%25br-0]:1",
        "https://[::ffff:192.0.2.1%Eth0]",
        "unix:///a@b/etcd.sock",
        "unixs:etcd.sock",
        "http://a:+1?b#c");
  }

  @Override
  protected void check(byte[] input) {
    String text = new String(input, UTF_8);
    checkAsUrl(text);
    assertThatThrownBy(() -> Endpoint.parse("http://root:" + text + "@etcd.invalid"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasNoCause()
        .hasMessageEndingWith("was \"http://***@etcd.invalid\"");
  }

  private static void checkAsUrl(String url) {
    Endpoint endpoint;
    try {
      endpoint = Endpoint.parse(url);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageStartingWith("endpoint must ");
      return;
    }
    assertThat(Endpoint.parse(endpoint.toString())).isEqualTo(endpoint);
    if (!endpoint.scheme().isSocketFile()) {
      assertThat(endpoint.port()).isBetween(1, 65535);
      assertThat(endpoint.authority()).as("has no zone").doesNotContainPattern("%.*]");
      assertThat(URI.create("http://" + endpoint.authority()).getRawAuthority())
          .isEqualTo(endpoint.authority());
    }
  }

  @Property(seed = SEED, tries = 100)
  void readsTheUrlsThatTheJdkWrites(
      @ForAll("hosts") String host, @ForAll @IntRange(min = 1, max = 65535) int port)
      throws URISyntaxException {
    String url = new URI("https", null, host, port, null, null, null).toString();

    assertThat(Endpoint.parse(url))
        .isEqualTo(new Endpoint(Endpoint.Scheme.HTTPS, host, port))
        .hasToString(url);
  }

  @Provide
  Arbitrary<String> hosts() {
    return Combinators.combine(
            Arbitraries.of("etcd-%d.invalid", "192.0.2.%d", "2001:db8::%x", "2001:db8::1%%Eth%d"),
            Arbitraries.integers().between(0, 255))
        .as((form, number) -> String.format(Locale.ROOT, form, number));
  }
}
