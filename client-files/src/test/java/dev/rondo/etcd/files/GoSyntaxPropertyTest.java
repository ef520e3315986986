package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.parser.ParserContract;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class GoSyntaxPropertyTest extends ParserContract {
  @Override
  protected List<byte[]> samples() {
    return utf8("1h30m", "1.5s", "+5.s", "0", ".25ms10us3ns", "2562047h47m16.854775807s");
  }

  @Override
  protected void check(byte[] input) {
    String text = new String(input, UTF_8);
    if (GoSyntax.isDuration(text)) {
      assertThat(GoSyntax.duration(text))
          .isBetween(Duration.ZERO, Duration.ofNanos(Long.MAX_VALUE));
    } else {
      assertThatThrownBy(() -> GoSyntax.duration(text))
          .isExactlyInstanceOf(IllegalArgumentException.class);
    }
  }

  @Property(seed = SEED, tries = 100)
  void parsesDurationsUpToADayWithNanosecondPrecision(
      @ForAll @LongRange(max = 86_400_000_000_000L) long nanos) {
    Duration duration = Duration.ofNanos(nanos);

    assertThat(
            List.of(
                duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT),
                BigDecimal.valueOf(nanos, 6).toPlainString() + "ms",
                BigDecimal.valueOf(nanos, 3).toPlainString() + "us",
                nanos + "ns"))
        .map(GoSyntax::duration)
        .containsOnly(duration);
  }
}
