package dev.rondo.etcd.spring.integration;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.integration.leader.Context;

/** Tests a candidate that calls {@code System.exit}, while a shutdown hook keeps running. */
@Slow
@Timeout(180)
class ExitingCandidateTest {
  enum ExitPlace {
    ON_GRANTED,
    ON_REVOKED,
    /** {@code onRevoked} then blocks forever, as on a monitor that the exiting thread holds. */
    ON_GRANTED_WITH_MONITOR
  }

  @ParameterizedTest
  @EnumSource
  void callsOnRevokedOnceBeforeTheStandbyLeads(ExitPlace place)
      throws IOException, InterruptedException {
    try (ElectionStore store = ElectionStore.companion()) {
      List<String> arguments = List.of(place.name(), store.endpoint);

      String output =
          JavaProgram.run(JavaProgram.arguments(ExitingCandidate.class, arguments)).output();

      assertThat(output)
          .containsSubsequence("onRevoked is called", "the standby leads")
          .containsOnlyOnce("onRevoked is called");
    }
  }

  static final class ExitingCandidate extends RecordingCandidate {
    private final ExitPlace place;

    private ExitingCandidate(ExitPlace place) {
      super("me", new ArrayList<>());
      this.place = place;
    }

    @Override
    public void onGranted(Context context) {
      switch (place) {
        case ON_GRANTED -> System.exit(3);
        case ON_REVOKED -> context.yield();
        case ON_GRANTED_WITH_MONITOR -> exitWithMonitor();
      }
    }

    @Override
    public void onRevoked(Context context) {
      System.out.println("onRevoked is called");
      if (place != ExitPlace.ON_GRANTED) {
        exitWithMonitor();
      }
    }

    private synchronized void exitWithMonitor() {
      System.exit(3);
    }

    public static void main(String[] arguments) {
      Etcd etcd = Etcd.builder().endpoints(arguments[1]).build();
      var candidate = new ExitingCandidate(ExitPlace.valueOf(arguments[0]));
      var initiator =
          new EtcdLeaderInitiator(etcd.coordination(), candidate, Duration.ofMinutes(10));
      Runnable takeOver =
          () -> {
            initiator.stop();
            etcd.coordination().election(ElectionStore.ROLE).campaign("standby", PATIENCE);
            System.out.println("the standby leads");
          };
      Runtime.getRuntime().addShutdownHook(new Thread(takeOver));
      initiator.start();
    }
  }
}
