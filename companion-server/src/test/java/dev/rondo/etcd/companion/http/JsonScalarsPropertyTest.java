package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.parser.ParserContract;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class JsonScalarsPropertyTest extends ParserContract {
  @Override
  protected List<byte[]> samples() {
    return utf8(
        "-30.0",
        "1500e-2",
        "18446744073709551615",
        "10E+2147483647",
        "0e-2147483647",
        "YQ==",
        "+/+/YWI=",
        "-_-_\r\nYWI");
  }

  @Override
  protected void check(byte[] input) {
    String text = new String(input, UTF_8);
    unlessRefused(() -> JsonScalars.integer(text))
        .ifPresent(
            digits -> {
              assertThat(digits).matches("0|-?[1-9]\\d{0,19}");
              assertThat(new BigDecimal(digits)).isEqualByComparingTo(text);
            });
    unlessRefused(() -> JsonScalars.bytes(text))
        .ifPresent(
            bytes -> {
              String standard = text.replace('-', '+').replace('_', '/').replaceAll("[\r\n]", "");
              assertThat(bytes.toByteArray()).isEqualTo(Base64.getDecoder().decode(standard));
            });
  }

  private static <T> Optional<T> unlessRefused(Supplier<T> conversion) {
    try {
      return Optional.of(conversion.get());
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  @Property(seed = SEED, tries = 100)
  void readsAnIntegerWithAnyExponent(@ForAll long number, @ForAll byte exponent) {
    String text = BigDecimal.valueOf(number, exponent).toPlainString() + "e" + exponent;

    assertThat(JsonScalars.integer(text)).isEqualTo(Long.toString(number));
  }

  @Property(seed = SEED, tries = 100)
  void readsBase64InBothAlphabetsWithAndWithoutPadding(
      @ForAll byte[] bytes, @ForAll boolean isUrlSafe, @ForAll boolean isPadded) {
    var alphabet = isUrlSafe ? Base64.getUrlEncoder() : Base64.getEncoder();
    String text = (isPadded ? alphabet : alphabet.withoutPadding()).encodeToString(bytes);

    assertThat(JsonScalars.bytes(text).toByteArray()).isEqualTo(bytes);
  }
}
