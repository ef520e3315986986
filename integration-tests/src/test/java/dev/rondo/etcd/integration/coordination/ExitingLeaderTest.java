package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a leader whose task calls {@code System.exit}, while a shutdown hook keeps running. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class ExitingLeaderTest {
  private static final Duration SHORT_TTL = Duration.ofSeconds(4);
  private static final Duration LONG_TTL = Duration.ofMinutes(10);
  private static final String LOSS = "onLoss is called";
  private static final String STANDBY = "the standby leads";

  enum LeaderKind {
    /** Runs on the only thread of the client's executor, which therefore never runs a listener. */
    LEAD_REPEATEDLY,
    CAMPAIGN,
    CAMPAIGN_CLOSED_BY_HOOK,
    CAMPAIGN_IN_SESSION_CLOSED_BY_HOOK,
    /** The lease outlasts the test, so the standby leads only if the key is deleted. */
    CAMPAIGN_AND_CLIENT_CLOSED_BY_HOOK,
    EXITING_LISTENER_AND_CLIENT_CLOSED_BY_HOOK,
    CLOSING_LISTENER_AND_CLIENT_CLOSED_BY_HOOK,
    CAMPAIGN_INTERRUPTED_EARLIER
  }

  @AutoClose private final SingleMember given = SingleMember.start(EtcdBackend.any());

  @ParameterizedTest
  @EnumSource(names = "CAMPAIGN_INTERRUPTED_EARLIER", mode = EnumSource.Mode.EXCLUDE)
  void callsOnLossBeforeTheStandbyLeads(LeaderKind kind) throws IOException, InterruptedException {
    assertThat(run(kind)).containsSubsequence(LOSS, STANDBY).containsOnlyOnce(LOSS);
  }

  @Test
  void anEarlierInterruptDoesNotShortenTheTimeForShutdownHooks()
      throws IOException, InterruptedException {
    String output = run(LeaderKind.CAMPAIGN_INTERRUPTED_EARLIER);

    assertThat(output).containsSubsequence("so this process resigns", LOSS, STANDBY);
    Matcher delay = Pattern.compile(LOSS + " after (\\S+)").matcher(output);
    assertThat(delay.find()).isTrue();
    assertThat(Duration.parse(delay.group(1))).isGreaterThanOrEqualTo(SHORT_TTL);
  }

  private String run(LeaderKind kind) throws IOException, InterruptedException {
    List<String> arguments =
        List.of(kind.name(), given.cluster().endpoints().get(0), given.newPrefix() + "election");
    return JavaProgram.run(JavaProgram.arguments(ExitingLeader.class, arguments)).output();
  }

  /** Its shutdown hook is the standby, and so keeps the JVM alive until the leadership ends. */
  static final class ExitingLeader {
    private final CompletableFuture<Campaign> campaign = new CompletableFuture<>();
    private final LeaderKind kind;
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final Etcd etcd;
    private final Election standby;

    private ExitingLeader(LeaderKind kind, String endpoint, Election standby) {
      this.kind = kind;
      this.etcd = Etcd.builder().endpoints(endpoint).executor(executor).build();
      this.standby = standby;
    }

    public static void main(String[] arguments) {
      System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
      Etcd other = Etcd.builder().endpoints(arguments[1]).build();
      new ExitingLeader(
              LeaderKind.valueOf(arguments[0]),
              arguments[1],
              other.coordination().election(arguments[2]))
          .start(arguments[2]);
    }

    private boolean isClosedByHook() {
      return kind.name().endsWith("CLOSED_BY_HOOK");
    }

    private void start(String name) {
      CoordinationClient client =
          etcd.coordination().withTtl(isClosedByHook() ? LONG_TTL : SHORT_TTL);
      if (kind == LeaderKind.CAMPAIGN_IN_SESSION_CLOSED_BY_HOOK) {
        client = client.with(client.session(LONG_TTL));
      }
      Election election = client.election(name);
      if (kind == LeaderKind.LEAD_REPEATEDLY) {
        executor.execute(() -> election.leadRepeatedly("me", this::exit));
      } else {
        campaign.complete(
            election.startCampaign("me", this::exit, task -> new TaskThread(task).start()));
      }
    }

    private void exit(Leadership leadership) {
      if (kind == LeaderKind.CAMPAIGN_INTERRUPTED_EARLIER) {
        ignoreAnInterrupt();
      }
      long start = System.nanoTime();
      leadership.onLoss(() -> lost(Duration.ofNanos(System.nanoTime() - start)));
      Runtime.getRuntime().addShutdownHook(new Thread(this::takeOver));
      System.exit(3);
    }

    private void lost(Duration delay) {
      System.out.println(LOSS + " after " + delay);
      if (kind == LeaderKind.EXITING_LISTENER_AND_CLIENT_CLOSED_BY_HOOK) {
        System.exit(3);
      } else if (kind == LeaderKind.CLOSING_LISTENER_AND_CLIENT_CLOSED_BY_HOOK) {
        etcd.close();
      }
    }

    /**
     * Keeps the interrupt flag set until the client has seen it. {@code join()} clears the flag
     * while it waits, so this spins.
     */
    private static void ignoreAnInterrupt() {
      var thread = (TaskThread) Thread.currentThread();
      thread.interrupt();
      while (!thread.wasSeenInterrupted) {
        Thread.onSpinWait();
      }
      var unused = Thread.interrupted();
    }

    private void takeOver() {
      if (kind.name().endsWith("CLIENT_CLOSED_BY_HOOK")) {
        var unused = campaign.join().closeAsync();
        etcd.close();
      } else if (isClosedByHook()) {
        campaign.join().close();
      }
      standby.campaign("standby", PATIENCE);
      System.out.println(STANDBY);
    }
  }

  /** Notes when another thread finds its interrupt flag set. */
  private static final class TaskThread extends Thread {
    volatile boolean wasSeenInterrupted;

    TaskThread(Runnable task) {
      super(task);
    }

    @Override
    public boolean isInterrupted() {
      boolean isInterrupted = super.isInterrupted();
      if (isInterrupted && !equals(Thread.currentThread())) {
        wasSeenInterrupted = true;
      }
      return isInterrupted;
    }
  }
}
