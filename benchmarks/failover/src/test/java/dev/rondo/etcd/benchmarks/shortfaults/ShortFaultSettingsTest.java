package dev.rondo.etcd.benchmarks.shortfaults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.benchmarks.OptionValues;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShortFaultSettingsTest {
  @Test
  void selectsFaultsAndPutsTheOutageLengthInTheirTitles() {
    var settings =
        new ShortFaultSettings(List.of("--faults=packet-loss,outage", "--outage-millis=100"));

    assertThat(settings.faults.stream().map(fault -> fault.title(settings.outage)))
        .containsExactly("The application loses its network for 0.1 s", "5 % packet loss");
  }

  @Test
  void rejectsAnOutageOutsideItsRange() {
    for (String millis : List.of("99", "10001")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> new ShortFaultSettings(List.of("--outage-millis=" + millis)))
          .withMessage("--outage-millis must be from 100 to 10000, was " + millis);
    }
  }

  @Test
  void listsEveryFaultInTheUsage() {
    assertThat(ShortFaultSettings.USAGE)
        .contains(Stream.of(ShortFault.values()).map(OptionValues::word).toList());
  }
}
