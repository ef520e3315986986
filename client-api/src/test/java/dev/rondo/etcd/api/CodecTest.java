package dev.rondo.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.util.concurrent.Callable;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodecTest {
  private static final String SECRET = "not a number";

  private static KeyValue kv(String key, String value) {
    return new KeyValue(
        Bytes.utf8(key), Bytes.utf8(value), Revision.of(2), Revision.of(7), 3, LeaseId.NONE);
  }

  /**
   * A codec that decodes by calling the given function, and passes on even its checked exceptions.
   */
  private record Broken(Callable<Long> decoder) implements Codec<Long> {
    @Override
    public Bytes encode(Long value) {
      return Bytes.EMPTY;
    }

    @Override
    public Long decode(Bytes bytes) {
      try {
        return decoder.call();
      } catch (Exception e) {
        Broken.<RuntimeException>sneak(e);
        throw new AssertionError(e);
      }
    }

    @SuppressWarnings("unchecked") // throws an undeclared checked exception, as Kotlin can
    private static <E extends Exception> void sneak(Exception thrown) throws E {
      throw (E) thrown;
    }
  }

  @Property
  void int64RoundTripsNumbersAsDecimalText(@ForAll long number) {
    Bytes bytes = Codec.int64().encode(number);

    assertThat(bytes.utf8()).isEqualTo(Long.toString(number));
    assertThat(bytes.as(Codec.int64())).isEqualTo(number);
  }

  @Test
  void utf8RoundTripsText() {
    assertThat(Codec.utf8().encode("héllo €").as(Codec.utf8())).isEqualTo("héllo €");
  }

  @Test
  void ofBuildsACodecFromAnEncoderAndADecoder() {
    Codec<URI> address =
        Codec.of(uri -> Bytes.utf8(uri.toString()), bytes -> URI.create(bytes.utf8()));

    assertThat(address.encode(URI.create("http://a")).utf8()).isEqualTo("http://a");
    assertThat(Bytes.utf8("http://b").decode(address)).hasHost("b");
    assertThatThrownBy(() -> kv("k", SECRET).value(address))
        .isInstanceOf(DecodingException.class)
        .hasMessageNotContaining(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"250\n", "250\r\n", "250 \r\n", "\uFEFF250", "\uFEFF\t 250 \r\n\r\n"})
  void int64IgnoresSurroundingWhitespaceAndAByteOrderMark(String text) {
    assertThat(kv("limit", text).value(Codec.int64())).isEqualTo(250);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seven",
        "",
        "\n",
        "\uFEFF",
        "1,000",
        "1 000",
        "2.5",
        "1\n2\n",
        "1\uFEFF2",
        "9223372036854775808\n"
      })
  void int64RejectsTextThatIsNotALong(String text) {
    assertThatThrownBy(() -> Codec.int64().decode(Bytes.utf8(text)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void readsAValue() {
    assertThat(kv("apples", "12").value(Codec.int64())).isEqualTo(12);
  }

  @Test
  void failsOnAnUndecodableValueWithoutRevealingIt() {
    var failure =
        catchThrowableOfType(
            DecodingException.class, () -> kv("apples", SECRET).value(Codec.int64()));

    assertThat(failure)
        .hasMessageContaining("the value of \"apples\", last changed at revision 7,")
        .hasMessageContaining("cannot be decoded: the codec threw java.lang.NumberFormatException")
        .hasNoCause();
    assertThat(failure.code()).isEqualTo(Code.UNDECODABLE);
    assertThat(failure.key()).contains(Bytes.utf8("apples"));
    assertThat(failure.modRevision()).isEqualTo(Revision.of(7));
    assertThat(failure.thrown()).hasMessageContaining(SECRET);
    var trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    assertThat(trace.toString()).doesNotContain(SECRET);
  }

  @Test
  void escapesTheKeyOfAValueThatCannotBeDecoded() {
    var failure =
        catchThrowableOfType(
            DecodingException.class, () -> kv("two\nlines", SECRET).value(Codec.int64()));

    assertThat(failure).hasMessageContaining("the value of \"two\\nlines\",");
  }

  @Test
  void failsOnAKeyThatCannotBeDecoded() {
    var failure =
        catchThrowableOfType(
            DecodingException.class, () -> kv("apples", "12").key().as(Codec.int64()));

    assertThat(failure).hasMessageContaining("6 bytes cannot be decoded");
    assertThat(failure.key()).isEmpty();
    assertThat(failure.modRevision()).isEqualTo(Revision.NONE);
  }

  @Test
  @SuppressWarnings("NullAway") // a user's codec may return null if no tool checks for that
  void throwsDecodingExceptionIfACodecThrowsACheckedExceptionOrReturnsNull() {
    var checked = new Exception("thrown by the test");
    var throwing =
        new Broken(
            () -> {
              throw checked;
            });
    KeyValue kv = kv("k", "v");

    assertThat(catchThrowableOfType(DecodingException.class, () -> kv.value(throwing)).thrown())
        .isSameAs(checked);
    assertThat(
            catchThrowableOfType(DecodingException.class, () -> kv.value(new Broken(() -> null)))
                .thrown())
        .hasMessage("the codec returned null");
  }
}
