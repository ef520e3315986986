package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.coordination.HoldingProgram.KeyHolder;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramStop;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Stops a JVM in each way, with each kind of key that it may hold. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class StoppingProgramTest {
  private static final Duration SHORT_TTL = Duration.ofSeconds(4);
  private static final Duration LONG_TTL = Duration.ofMinutes(10);

  @AutoClose private final SingleMember given = SingleMember.start(EtcdBackend.any());

  static Stream<Arguments> table() {
    return Stream.of(KeyHolder.values())
        .flatMap(holder -> Stream.of(ProgramStop.values()).map(stop -> Arguments.of(holder, stop)));
  }

  /** In all other cases, the key is gone before the JVM. */
  private static boolean hasToExpire(KeyHolder holder, ProgramStop stop) {
    return stop == ProgramStop.ETCD_AWAY
        || holder == KeyHolder.CAMPAIGN_AFTER_CLIENT
        || (holder == KeyHolder.LEAD_REPEATEDLY && stop == ProgramStop.EXIT_IN_CALLBACK);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("table")
  @FullRun.BeforeRelease
  void theJvmExitsAndItsKeyIsRemoved(KeyHolder holder, ProgramStop stop)
      throws IOException, InterruptedException {
    String name = given.newPrefix() + "held";
    int others = holder.name().startsWith("WAIT") ? 1 : 0;
    if (others > 0) {
      given.client().coordination().lock(name).acquire(PATIENCE);
    }
    Duration ttl = hasToExpire(holder, stop) ? SHORT_TTL : LONG_TTL;

    stop.run(
        HoldingProgram.class,
        endpoint(),
        List.of(holder.name(), name, ttl.toString()),
        () -> keys(name).size() > others);

    if (hasToExpire(holder, stop)) {
      await().until(() -> keys(name).size() == others);
    }
    assertThat(keys(name)).as("after %s of %s", stop, holder).hasSize(others);
  }

  @Test
  void aStandbyLeadsAtOnceAfterTheLeadersTaskHasCalledExit()
      throws IOException, InterruptedException {
    String name = given.newPrefix() + "election";

    ProgramStop.EXIT_IN_CALLBACK.run(
        HoldingProgram.class,
        endpoint(),
        List.of(KeyHolder.CAMPAIGN.name(), name, LONG_TTL.toString()),
        () -> !keys(name).isEmpty());

    assertThat(given.client().coordination().election(name).campaign("standby", PATIENCE).confirm())
        .isTrue();
  }

  @Test
  @FullRun.BeforeRelease
  void aLeaderThatHasCalledExitResignsEvenIfAHookKeepsItsJvmAlive() throws Exception {
    List<String> arguments = List.of(endpoint(), given.newPrefix() + "election");

    String output = JavaProgram.run(JavaProgram.arguments(WaitingHook.class, arguments)).output();

    assertThat(output)
        .containsSubsequence(
            "the hook has written", "so this process resigns", "the standby leads");
  }

  /** Its hook still uses the leadership, and then waits until somebody else can lead. */
  static final class WaitingHook {
    private WaitingHook() {}

    public static void main(String[] arguments) {
      System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
      Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
      Election election = etcd.coordination().withTtl(SHORT_TTL).election(arguments[1]);
      election.leadRepeatedly(
          "me",
          leadership -> {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> linger(election, leadership)));
            System.exit(3);
          });
    }

    private static void linger(Election election, Leadership leadership) {
      leadership.kv().put("farewell", "");
      System.out.println("the hook has written");
      election.campaign("standby", PATIENCE);
      System.out.println("the standby leads");
    }
  }

  private String endpoint() {
    return given.cluster().endpoints().get(0);
  }

  private List<KeyValue> keys(String name) {
    return given.kv().get(KeyRange.prefix(name + "/")).kvs();
  }
}
