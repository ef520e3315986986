package dev.rondo.etcd.jetcd.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.AlphaChars;
import org.junit.jupiter.api.Test;

class GrpcTargetPropertyTest extends ParserContract {
  @Override
  protected List<byte[]> samples() {
    return utf8(
        "ip://name/a.invalid:1,[2001:db8::1]:2",
        "dns:///etcd.invalid",
        "dns+srv:///_etcd._tcp.invalid",
        "HTTPS://etcd.invalid:2379",
        "a:1,b:2");
  }

  @Override
  protected void check(byte[] input) {
    String text = new String(input, UTF_8);
    refusal(text).ifPresent(message -> assertThat(message).contains(" must "));
    for (String scheme : List.of("", "http://", "ip://", "ip:///", "dns:///", "dns+srv:///")) {
      refusal(scheme + "root:secret" + text + "secret@etcd.invalid")
          .ifPresent(message -> assertThat(message).doesNotContain("secret"));
    }
  }

  /** Passes a target to Rondo's builders, as {@link BuilderSettings} does, but builds nothing. */
  private static Optional<String> refusal(String text) {
    try {
      GrpcTarget target = GrpcTarget.parse(text);
      if (target.isSrv()) {
        DnsSrv.builderForName(target.path());
      } else {
        Connection.builder().endpoints(target.addresses());
      }
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      assertThat(e).hasNoCause();
      return Optional.of(e.getMessage());
    }
  }

  @Property(seed = SEED, tries = 100)
  void roundTripsAddressesAndTheAuthority(
      @ForAll("addresses") List<String> addresses, @ForAll @AlphaChars String authority) {
    List<URI> urls =
        addresses.stream().map(address -> GrpcTarget.url("http://" + address)).toList();

    GrpcTarget target = GrpcTarget.parse(GrpcTarget.textOf(urls, authority));

    assertThat(target.authority()).isEqualTo(authority);
    assertThat(target.addresses()).isEqualTo(addresses.stream().distinct().toList());
  }

  @Test
  void theErrorDoesNotRevealThePartOfAPasswordAfterASlash() {
    assertThat(refusal("ip://root:top/unix:secret/,unix:@etcd.invalid").orElseThrow())
        .doesNotContain("secret");
  }

  @Test
  void aPasswordWithACommaIsNotShown() {
    assertThat(refusal("ip:///root:top,secret@etcd.invalid").orElseThrow())
        .endsWith("was \"***@etcd.invalid\"");
  }

  @Provide
  Arbitrary<List<String>> addresses() {
    return Combinators.combine(
            Arbitraries.of("etcd.invalid", "192.0.2.1", "[2001:db8::1]"),
            Arbitraries.of("", ":1", ":65535"))
        .as(String::concat)
        .list()
        .ofMinSize(1)
        .ofMaxSize(5);
  }
}
