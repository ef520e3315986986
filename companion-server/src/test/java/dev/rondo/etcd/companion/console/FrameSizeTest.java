package dev.rondo.etcd.companion.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.activity.RecordedCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FrameSizeTest {
  private static final long SECOND = 1_000_000_000;
  private static final List<MemberSnapshot> MEMBERS =
      List.of(
          new MemberSnapshot(
              "m0", "", true, true, false, false, Duration.ZERO, 0, 0, 0, Map.of(), Duration.ZERO));

  @Test
  void staysSmallWithManyCallsButStillShowsSlowAndFailedCalls() {
    var calls = new ArrayList<RecordedCall>();
    for (long i = 1; i <= 100_000; i++) { // within a second, 1 to 100 ms each
      long end = i * 10_000;
      calls.add(
          new RecordedCall("m0", "client " + i, "Put", end - (1 + i % 100) * 1_000_000, end, "OK"));
    }
    calls.add(new RecordedCall("m0", "", "Put", 0, SECOND, "OK"));
    calls.add(new RecordedCall("m0", "", "Put", SECOND - 1_000_000, SECOND, "UNAVAILABLE", "down"));
    calls.add(new RecordedCall("m0", "", "Txn", SECOND - 1_000_000, SECOND, "NOT_FOUND"));

    var lanes = new LaneMarks(SECOND, Frames.WINDOW).toJson(MEMBERS, calls, List.of());
    var clients = ClientCounts.toJson(MEMBERS, calls, List.of());

    assertThat(lanes.toString())
        .hasSizeLessThan(3000)
        .contains(
            "[0,1000000]",
            "[0,1000,\"Put\",\"UNAVAILABLE\",\"down\",\"\"]",
            "[0,1000,\"Txn\",\"NOT_FOUND\"");
    assertThat(clients.toString())
        .hasSizeLessThan(2000)
        .contains("\"(others)\",\"calls\":99983,\"failed\":2");
  }
}
