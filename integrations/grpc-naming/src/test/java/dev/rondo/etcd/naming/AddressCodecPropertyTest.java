package dev.rondo.etcd.naming;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class AddressCodecPropertyTest extends ParserContract {
  private final AddressCodec codec = new AddressCodec();

  @Override
  protected List<byte[]> samples() {
    return utf8(
        "{\"Op\":0,\"Addr\":\"shop-1.invalid:8080\",\"Metadata\":null}",
        "{\"addr\":\"[2001:db8::1%eth0]:1\",\"metadata\":{\"secret\":\"secret\\u00e4\",\"b\":[1.5,{}]}}",
        "{\"Addr\":\"http://root:secret@shop.invalid:80\"}");
  }

  @Override
  protected void check(byte[] input) {
    ServiceAddress address;
    try {
      address = codec.decode(Bytes.of(input));
    } catch (IllegalArgumentException e) {
      assertThat(e).hasNoCause().message().doesNotContain("secret");
      return;
    }
    boolean isWildcard = address.host().matches("[0.:]+");
    boolean hasWholeCharacters = UTF_8.newEncoder().canEncode(address.metadata().toString());
    if (!isWildcard && hasWholeCharacters) {
      assertThat(codec.decode(codec.encode(address))).isEqualTo(address);
    }
  }

  @Property(seed = SEED, tries = 100)
  void anAddressSurvivesEncodingAndDecoding(
      @ForAll boolean isIpV6,
      @ForAll @IntRange(min = 1, max = 65535) int port,
      @ForAll String name,
      @ForAll String value) {
    var address =
        new ServiceAddress(isIpV6 ? "2001:db8::1" : "shop.invalid", port, Map.of(name, value));

    assertThat(codec.decode(codec.encode(address))).isEqualTo(address);
  }
}
