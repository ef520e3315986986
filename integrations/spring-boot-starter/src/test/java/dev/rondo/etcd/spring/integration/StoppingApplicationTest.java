package dev.rondo.etcd.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.ProgramStop;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.leader.Context;

/** Stops the JVM of a leading application in each way. */
@FullRun.BeforeRelease
@Timeout(180)
class StoppingApplicationTest {
  @ParameterizedTest
  @EnumSource
  void theJvmExitsAndItsLeaderKeyIsDeleted(ProgramStop stop)
      throws IOException, InterruptedException {
    try (ElectionStore store = ElectionStore.on(EtcdBackend.any())) {
      stop.run(
          LeadingApplication.class,
          store.endpoint,
          List.of(),
          () -> !store.keys(ElectionStore.ROLE).isEmpty());

      if (stop == ProgramStop.ETCD_AWAY) {
        store.awaitCandidates(0);
      }
      assertThat(store.keys(ElectionStore.ROLE)).isEmpty();
    }
  }

  static final class LeadingApplication extends RecordingCandidate {
    private final BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();

    private LeadingApplication() {
      super("me", new ArrayList<>());
    }

    @Override
    public void onGranted(Context context) throws InterruptedException {
      work.take().run();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
      ProgramStop stop = ProgramStop.valueOf(arguments[0]);
      Duration ttl = Duration.ofSeconds(stop == ProgramStop.ETCD_AWAY ? 4 : 600);
      var candidate = new LeadingApplication();
      var context =
          new SpringApplicationBuilder(EtcdAutoConfiguration.class)
              .web(WebApplicationType.NONE)
              .properties("rondo.etcd.endpoints=" + arguments[1])
              .initializers(
                  (GenericApplicationContext beans) ->
                      beans.registerBean(
                          EtcdLeaderInitiator.class,
                          () ->
                              new EtcdLeaderInitiator(
                                  beans.getBean(Etcd.class).coordination(), candidate, ttl)))
              .run();
      // Spring does not close a context for a thread that is interrupted, so that stops the bean.
      Runnable close =
          stop == ProgramStop.INTERRUPT_BEFORE
              ? context.getBean(EtcdLeaderInitiator.class)::stop
              : context::close;
      stop.perform(close, candidate.work::add);
    }
  }
}
