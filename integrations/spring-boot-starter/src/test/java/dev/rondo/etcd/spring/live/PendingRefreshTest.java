package dev.rondo.etcd.spring.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class PendingRefreshTest {
  @Test
  void staysBoundedWhileKeysComeAndGoButKeepsTheNamesOfExistingProperties() {
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("etcd", Map.of("limits.max", 5)));
    var pending = new PendingRefresh(environment);
    pending.add(Set.of("limits.max"), List.of("limits"));

    for (int key = 0; key < 5 * PendingRefresh.MAX_NAMES; key++) {
      pending.add(Set.of("session." + key), List.of("sessions"));
    }

    PendingRefresh.Changes changes = pending.take().orElseThrow();
    assertThat(changes.properties())
        .contains("limits.max")
        .hasSizeLessThanOrEqualTo(PendingRefresh.MAX_NAMES + 1);
    assertThat(changes.beans()).containsExactly("limits", "sessions");
    assertThat(pending.take()).isEmpty();
  }
}
