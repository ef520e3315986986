package dev.rondo.etcd.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.api.Bytes;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class KeyTextTest {
  static List<Arguments> keys() {
    return List.of(
        arguments(Bytes.utf8("orders/17"), "orders/17"),
        arguments(Bytes.EMPTY, ""),
        arguments(Bytes.utf8(" a b "), " a b "),
        arguments(Bytes.utf8("größe/注文/😀"), "größe/注文/😀"),
        arguments(Bytes.utf8("%s {}"), "%s {}"),
        arguments(Bytes.utf8("a\r\nWARN b\t"), "a\\r\\nWARN b\\t"),
        arguments(Bytes.utf8("a\", value=\"b"), "a\\\", value=\\\"b"),
        arguments(Bytes.utf8("C:\\new"), "C:\\\\new"),
        arguments(Bytes.utf8("k".repeat(200)), "k".repeat(200)),
        arguments(hex("007f"), "\\x00\\x7f"),
        arguments(hex("1b5b324a"), "\\x1b[2J"), // clears a terminal
        arguments(hex("efbbbf61"), "\\xef\\xbb\\xbfa"), // byte-order mark
        arguments(hex("c2a0"), "\\xc2\\xa0"), // no-break space
        arguments(hex("c285"), "\\xc2\\x85"), // next line
        arguments(hex("e280a8"), "\\xe2\\x80\\xa8"), // line separator
        arguments(hex("e280ae"), "\\xe2\\x80\\xae"), // right-to-left override
        arguments(hex("6772f6df65"), "gr\\xf6\\xdfe"), // Latin-1
        arguments(hex("fffe6100"), "\\xff\\xfea\\x00"), // UTF-16
        arguments(hex("c08a"), "\\xc0\\x8a"), // an overlong line feed
        arguments(hex("eda080"), "\\xed\\xa0\\x80"), // a surrogate
        arguments(hex("61e6b3"), "a\\xe6\\xb3")); // a truncated UTF-8 sequence
  }

  @ParameterizedTest
  @MethodSource("keys")
  void showsAKeyInQuotes(Bytes key, String text) {
    assertThat(KeyText.of(key)).isEqualTo('"' + text + '"');
  }

  static List<Arguments> longKeys() {
    return List.of(
        arguments("k".repeat(201), "k".repeat(200), 201),
        arguments("k".repeat(199) + "ö", "k".repeat(199) + "\\xc3", 201),
        arguments("\0".repeat(100_000), "\\x00".repeat(200), 100_000));
  }

  @ParameterizedTest(name = "{index}: {2} bytes")
  @MethodSource("longKeys")
  void truncatesALongKey(String key, String start, int size) {
    assertThat(KeyText.of(Bytes.utf8(key))).isEqualTo("\"%s\"... (%s bytes)", start, size);
  }

  @Property
  void showsAnyKeyInOneLine(@ForAll byte[] key) {
    assertThat(KeyText.of(Bytes.of(key))).doesNotContainPattern("\\R|\\p{Cc}");
  }

  private static Bytes hex(String digits) {
    return Bytes.of(HexFormat.of().parseHex(digits));
  }
}
