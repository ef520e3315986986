package dev.rondo.etcd.naming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceAddressTest {
  private static final Codec<ServiceAddress> CODEC = ServiceAddress.codec();

  @Test
  void encodesTheSameJsonAsTheGoClient() {
    assertThat(CODEC.encode(new ServiceAddress("::1", 80)).utf8())
        .isEqualTo("{\"Op\":0,\"Addr\":\"[::1]:80\",\"Metadata\":null}");
  }

  @Test
  void specialCharactersInMetadataSurviveARoundTrip() {
    var address =
        new ServiceAddress("fe80::1%eth0", 1, Map.of("a\"}", "\",\"Addr\":\"other:1\\\n\0<ü😀"));

    assertThat(CODEC.decode(CODEC.encode(address)))
        .isEqualTo(address)
        .hasToString("[fe80::1%eth0]:1");
  }

  @Test
  void acceptsAByteOrderMarkAndSurroundingWhitespace() {
    assertThat(decode("\uFEFF {'Addr':'host:80'} \r\n")).isEqualTo(new ServiceAddress("host", 80));
  }

  @Test
  void acceptsFieldNamesInAnyCaseAndMetadataOfAnyType() {
    assertThat(decode("{'addr':'my_host:80','more':1,'metadata':{'weight':10,'tags':['a']}}"))
        .isEqualTo(new ServiceAddress("my_host", 80, Map.of("weight", "10", "tags", "[\"a\"]")));
    assertThat(decode("{'Op':1,'Addr':'host:80','Metadata':'text'}\r\n"))
        .isEqualTo(new ServiceAddress("host", 80));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "host:80",
        "null",
        "[]",
        "{}",
        "{Addr:'host:80'}",
        "{'Addr':'host:80'} {}",
        "{'Addr':null}",
        "{'Addr':['host:80']}",
        "{'Addr':'host'}",
        "{'Addr':':80'}",
        "{'Addr':'host:0'}",
        "{'Addr':'host:65536'}",
        "{'Addr':'http://host:80'}",
        "{'Addr':'user@host/path:80'}"
      })
  void rejectsInvalidJsonAndMissingOrInvalidAddresses(String json) {
    assertThatThrownBy(() -> decode(json)).isInstanceOf(DecodingException.class);
  }

  @Test
  void malformedJsonThrowsIllegalArgumentExceptionWithoutQuotingTheInput() {
    assertThatThrownBy(() -> CODEC.decode(Bytes.utf8("{\"Metadata\":{\"secret\":")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("an entry must be a JSON object")
        .hasNoCause();
  }

  private static ServiceAddress decode(String json) {
    return Bytes.utf8(json.replace('\'', '"')).as(CODEC);
  }
}
